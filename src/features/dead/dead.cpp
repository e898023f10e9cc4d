#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/mutex.hpp"
#include "cli/bulk_change.hpp"
#include "cli/every_store.hpp"
#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "config/typed_text.hpp"
#include "features/common/fields.hpp"
#include "features/common/halted_keys.hpp"
#include "features/common/named_ids.hpp"
#include "features/common/route_lookup.hpp"
#include "features/common/time_window.hpp"
#include "features/dead/commands.hpp"
#include "features/events/successors.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "store/common/list_parameters.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

Result<DeadFilter> filter_of(const DeadOptions& options) {
  DeadFilter filter;
  for (const auto& text : options.batches.batch ? options.batches.keys() : options.ids) {
    const auto id = Uuid::parse(text);
    if (!id) {
      return bad_input(fmt::format(
          "'{}' is not a valid delivery id. `postrider dead list` shows the ids.", harmless(text)));
    }
    filter.ids.emplace_back(*id);
  }
  if (options.batches.batch) return filter;
  filter.route = options.route;
  filter.event_type = options.type;
  filter.failure_code = options.code;
  filter.ambiguous = options.ambiguous;
  if (options.limit) filter.limit = static_cast<std::size_t>(*options.limit);
  if (options.after.empty()) return filter;
  const auto colon = options.after.find(':');
  const auto seq = config::parse_integer(options.after.substr(0, colon));
  if (!seq || colon == std::string::npos) {
    return bad_input(
        "--after needs the cursor that the previous page printed, such as 1042:orders.");
  }
  filter.after = DeadPlace{Seq(*seq), options.after.substr(colon + 1)};
  return filter;
}

/// A job keeps the id of its first row, so that id means whichever generation is dead now.
Result<DeadFilter> with_latest_rows(DeadFilter filter, const Session& session) {
  if (filter.ids.empty()) return filter;
  auto tables = tables_of(session);
  std::vector<std::string> ids;
  for (const auto& id : filter.ids)
    ids.push_back(id.value().to_string());
  const auto latest =
      POSTRIDER_TRY(tables.values<std::string>("latest_rows_of_jobs", {store::id_list(ids)}));
  for (const auto& id : latest)
    filter.ids.emplace_back(Uuid::parse(id).value());
  return filter;
}

/// Returns up to `filter.limit` dead letters that failed in `window`. Fewer mean that none is left.
Result<std::vector<DeadLetter>> letters_in_window(Operations& operations, DeadFilter filter,
                                                  const inspect::TimeWindow& window,
                                                  const Session& session) {
  const auto wanted = std::exchange(filter.limit, std::size_t{1000});
  if (window.is_open()) filter.limit = std::min(filter.limit, wanted);
  std::vector<DeadLetter> found;
  while (true) {
    const auto letters = POSTRIDER_TRY(operations.dead_letters(filter, session.deadline()));
    for (const auto& letter : letters) {
      if (window.contains(listed_time(letter.delivery))) found.push_back(letter);
      if (found.size() == wanted) return found;
    }
    if (letters.size() < filter.limit) return found;
    filter.after = DeadPlace{letters.back().delivery.event_seq, letters.back().delivery.route};
  }
}

bool selects(const DeadOptions& options) {
  return !options.ids.empty() || options.route || options.type || options.code ||
         options.ambiguous.has_value() || !options.since.empty() || !options.until.empty();
}

struct ShownLetter : DeadLetter {
  std::string halted_serial_key;
};

Result<std::vector<ShownLetter>> shown_letters(const std::vector<DeadLetter>& letters,
                                               const Session& session) {
  auto tables = tables_of(session);
  auto keys = POSTRIDER_TRY(halted_serial_keys(tables, letters));
  std::vector<ShownLetter> shown;
  shown.reserve(letters.size());
  for (const auto& letter : letters)
    shown.push_back({letter, keys[letter.delivery.id]});
  return shown;
}

Fields letter_fields(const ShownLetter& letter) {
  const auto& delivery = letter.delivery;
  Fields fields;
  fields.add("id", delivery.id);
  fields.add("event_id", delivery.event_id);
  fields.add("event_seq", delivery.event_seq);
  fields.add("event_type", letter.event_type);
  fields.add_or_null("aggregate", letter.aggregate_key);
  fields.add("route", delivery.route);
  fields.add("status", delivery.status);
  fields.add("on_failed", delivery.on_failed);
  fields.add("attempts", delivery.attempts);
  fields.add("generation", delivery.generation);
  fields.add("failure_code", delivery.failure_code);
  fields.add("failure_detail", delivery.failure_detail);
  fields.add("ambiguous", delivery.ambiguous)
      .detailed_as(delivery.ambiguous ? "yes: it may have arrived" : "no");
  fields.add("finished_at", delivery.finished_at);
  const auto key = delivery.ordering_key.value_or(letter.halted_serial_key);
  const bool halts = delivery.on_failed == OnFailed::halt && !key.empty();
  fields.add("holds_up", key).null_if(!halts);
  if (!halts) fields.not_in_details();
  return fields;
}

// The last column appears only with a halted job, so that scripts can go on parsing the others.
std::string table_of(const std::vector<ShownLetter>& letters, const Console& console) {
  const auto is_halted_job = [](const auto& each) { return !each.halted_serial_key.empty(); };
  if (std::ranges::any_of(letters, is_halted_job)) {
    return rows_table(letters, letter_fields,
                      {"id", "route", "event_type AS type", "aggregate", "failure_code AS code",
                       "attempts", "ambiguous", "finished_at AS failed at", "holds_up AS holds up"},
                      console);
  }
  return rows_table(letters, letter_fields,
                    {"id", "route", "event_type AS type", "aggregate", "failure_code AS code",
                     "attempts", "ambiguous", "finished_at AS failed at"},
                    console);
}

// Rows that one transaction changes: a settle of a relay waits for as long.
constexpr std::size_t change_rows = 1000;
// Bounds the memory of one command: ids of 16 bytes.
constexpr std::size_t most_changed = 1'000'000;
constexpr std::size_t shown_rows = 20;

/// What tells `dead retry` from `dead discard`.
struct DeadLetterChange {
  std::string verb;  // "retry"
  std::string done;  // "given a new life"
  Result<std::vector<DeliveryId>> (Operations::*apply)(const DeadFilter&, const Operator&,
                                                       std::optional<Timestamp>, Deadline);
};

/// For the audit: "route=orders code=timeout", "all"; empty when only ids were given.
std::string described(const DeadOptions& options) {
  std::string text;
  const auto add = [&](std::string_view name, const std::optional<std::string>& value) {
    if (value) text += fmt::format("{}{}={}", text.empty() ? "" : " ", name, *value);
  };
  add("route", options.route);
  add("type", options.type);
  add("code", options.code);
  add("since", if_given(options.since));
  add("until", if_given(options.until));
  if (options.ambiguous) add("ambiguous", *options.ambiguous ? "yes" : "no");
  if (text.empty() && options.ids.empty()) text = "all";
  if (!text.empty() && options.limit) add("limit", std::to_string(*options.limit));
  return text;
}

std::string counted_letters(std::size_t count) {
  return counted(static_cast<std::int64_t>(count), "dead letter");
}

/// The dead letters of one store that a command has found.
struct FoundLetters {
  struct Page {
    std::vector<DeliveryId> ids;
    std::string route;  // set with --current-policy, where a page holds one route
  };

  std::vector<Page> pages;
  std::size_t count = 0;
  Successors successors;
};

class LettersChange final : public BulkChange {
 public:
  LettersChange(const DeadLetterChange& change, const DeadOptions& options, DeadFilter filter,
                const Session& session, Console& console)
      : change_(change),
        options_(options),
        filter_(std::move(filter)),
        session_(session),
        console_(console),
        operations_(session.backend().operations()) {}

  CommandResult run() {
    return run_bulk_change(
        *this, {!options_.yes && !is_confirmed_, options_.dry_run, options_.json}, console_);
  }

  /// For a run in one of many stores, whose caller warns right before its question.
  LettersChange& without_warning() {
    warns_ = false;
    return *this;
  }

  /// Changes what an earlier dry run has found.
  CommandResult run_confirmed(FoundLetters found) {
    found_ = std::move(found);
    is_confirmed_ = true;
    return run();
  }

  [[nodiscard]] const FoundLetters& found() const { return found_; }

 private:
  using Page = FoundLetters::Page;

  Result<std::size_t> find() override {
    filter_.route = POSTRIDER_TRY(route_filter_of(session_, filter_.route));
    auto tables = tables_of(session_);
    if (options_.current_policy) {
      // A relay's stored routes may be older than the configuration, which never has subscribers.
      auto stored = POSTRIDER_TRY(runtime::read_stored_routes(tables));
      routes_ = known_routes(session_.settings(), {{subscribers_owner, stored[subscribers_owner]}});
    }
    if (is_confirmed_) return found_.count;
    const bool is_counted = options_.batches.batch.has_value();
    inspect::TimeWindow window;
    if (!is_counted) {
      filter_ = POSTRIDER_TRY(with_latest_rows(filter_, session_));
      window = POSTRIDER_TRY(time_window_of(options_.since, options_.until, tables));
    }
    const auto wanted = std::min(
        most_changed, options_.limit ? static_cast<std::size_t>(*options_.limit) : most_changed);
    std::vector<RetriedLetter> retried;
    for (bool more = true; more && found_.count < wanted;) {
      filter_.limit = std::min(change_rows, wanted - found_.count);
      const auto letters =
          POSTRIDER_TRY(letters_in_window(*operations_, filter_, window, session_));
      keep(letters);
      for (const auto& letter : letters)
        retried.push_back({letter.delivery.event_seq, letter.delivery.id});
      more = letters.size() == filter_.limit;
      console_.progress(counted_letters(found_.count) + " found");
    }
    POSTRIDER_TRY(check_routes());
    if (change_.apply == &Operations::dead_retry && !is_counted)
      found_.successors = count_successors(retried, session_);
    return found_.count;
  }

  void keep(const std::vector<DeadLetter>& letters) {
    if (letters.empty()) return;
    std::map<std::string, std::vector<DeliveryId>> by_route;
    for (const auto& letter : letters) {
      by_route[options_.current_policy ? letter.delivery.route : ""].push_back(letter.delivery.id);
      if (shown_.size() < shown_rows) shown_.push_back(letter);
    }
    for (auto& [route, ids] : by_route)
      found_.pages.push_back({std::move(ids), route});
    const auto& last = letters.back().delivery;
    filter_.after = DeadPlace{last.event_seq, last.route};
    found_.count += letters.size();
  }

  [[nodiscard]] std::optional<RetryPolicy> current_policy(const std::string& name) const {
    for (const auto& known : routes_) {
      const auto& route = known.route;
      if (route.name != name) continue;
      return RetryPolicy{route.retry_delays, route.timeout,
                         route.job ? route.job->timeout_limit : route.timeout};
    }
    return std::nullopt;
  }

  [[nodiscard]] Result<void> check_routes() const {
    for (const auto& page : found_.pages) {
      if (!options_.current_policy || current_policy(page.route)) continue;
      return runtime::config_error(
          fmt::format("route '{}' is not in the configuration, so it has no current "
                      "policy. Select other routes with --route, or leave out "
                      "--current-policy. Nothing was changed.",
                      harmless(page.route)));
    }
    return {};
  }

  Result<std::vector<DeliveryId>> apply(const Page& page, const Operator& who) {
    filter_ = DeadFilter();
    filter_.limit = page.ids.size();
    filter_.ids = page.ids;
    const auto deadline = session_.deadline();
    if (!options_.current_policy) {
      return (*operations_.*change_.apply)(filter_, who, std::nullopt, deadline);
    }
    return operations_->dead_retry_with(current_policy(page.route).value(), filter_, who,
                                        std::nullopt, deadline);
  }

  // A letter of the last page that is still dead was refused, which only a unique key can cause.
  void count_refused() {
    const auto left = operations_->dead_letters(filter_, session_.deadline());
    if (left) refused_ += left->size();
  }

  [[nodiscard]] std::string why_unchanged(std::size_t changed) const {
    std::string why;
    if (refused_ > 0) {
      why = fmt::format(
          "Skipped {}: an open job has the same unique key. Retry after that job has "
          "ended, or discard the dead letter.",
          counted_letters(refused_));
    }
    if (found_.count > changed + refused_) {
      why +=
          fmt::format("{}Skipped {} that another command has already retried or discarded.",
                      why.empty() ? "" : " ", counted_letters(found_.count - changed - refused_));
    }
    return why;
  }

  [[nodiscard]] BatchList batch_list() const {
    BatchList list(change_rows);
    for (const auto& page : found_.pages) {
      for (const auto& id : page.ids)
        list.add(id.value().to_string());
    }
    return list;
  }

  void print(const std::string& text, const std::string& why = "") {
    Json json{{"matched", found_.count}, {"changed", changed_}};
    if (!why.empty()) json["detail"] = why;
    if (options_.batches.lists) json["batches"] = batch_list().batches();
    found_.successors.add_to(json);
    console_.print(options_.json ? printed(json) : text + (why.empty() ? "" : why + "\n"));
  }

  Result<std::string> preview() override {
    const auto more = found_.count - shown_.size();
    const auto shown = POSTRIDER_TRY(shown_letters(shown_, session_));
    return table_of(shown, console_) + (more == 0 ? ""
                                                  : fmt::format("and {} more: {} in total.\n", more,
                                                                counted_letters(found_.count)));
  }

  [[nodiscard]] std::string warning() const override {
    return warns_ ? found_.successors.warning() : "";
  }

  [[nodiscard]] std::string question() const override {
    return fmt::format("{} {}?", change_.verb, counted_letters(found_.count));
  }

  Result<std::size_t> change_from(std::size_t /*first*/) override {
    const Operator who{operator_name(options_.operator_name), options_.reason, described(options_)};
    const auto& page = found_.pages.at(next_page_++);
    const auto ids = POSTRIDER_TRY(apply(page, who));
    changed_ += ids.size();
    if (ids.size() < page.ids.size()) count_refused();
    return page.ids.size();
  }

  CliResult<void> report(BulkEnd end) override {
    const auto done = fmt::format("{} {}", change_.done, counted_letters(changed_));
    if (end == BulkEnd::no_match) {
      print("No dead letters match.\n");
    } else if (end == BulkEnd::dry_run) {
      print("");
    } else if (end == BulkEnd::complete) {
      print(done + ".\n", why_unchanged(changed_));
    } else if (changed_ > 0) {
      print(done + " before the failure. Run the same command again to continue.\n");
    }
    return {};
  }

  const DeadLetterChange& change_;
  const DeadOptions& options_;
  DeadFilter filter_;
  const Session& session_;
  Console& console_;
  std::unique_ptr<Operations> operations_;
  std::vector<FoundRoute> routes_;  // only for --current-policy
  FoundLetters found_;
  bool is_confirmed_ = false;
  bool warns_ = true;
  std::vector<DeadLetter> shown_;
  std::size_t next_page_ = 0;
  std::size_t changed_ = 0;
  std::size_t refused_ = 0;
};

/// Shows the matches of all stores, and asks once.
CommandResult confirm_for_all_stores(const DeadLetterChange& change, const DeadOptions& options,
                                     const DeadFilter& filter, Session& all, Console& console) {
  Mutex mutex;
  std::map<std::string, FoundLetters> by_store;
  const auto found_in = [&](const Session& session) -> FoundLetters& {
    const MutexLock lock(mutex);
    return by_store[session.settings().store_name];
  };
  auto dry_run = options;
  dry_run.dry_run = true;
  const auto find = [&](const Session& session, Console& own) -> CommandResult {
    LettersChange letters(change, dry_run, filter, session, own);
    const auto code = POSTRIDER_TRY(letters.without_warning().run());
    found_in(session) = letters.found();
    return code;
  };
  std::string matches;
  auto held = console.printing_to(matches);
  const auto searched =
      POSTRIDER_TRY(for_every_store(all, {.json = options.json}, held, if_usable(find)));
  std::size_t count = 0;
  for (const auto& [store, found] : by_store)
    count += found.count;
  if (count == 0 || !options.json) console.print(matches);
  if (count == 0) return searched;
  for (const auto& [store, found] : by_store) {
    if (const auto warning = found.successors.warning(); !warning.empty())
      console.note(fmt::format("{}: {}", store, warning));
  }
  const auto question = fmt::format("{} {} in these stores?", change.verb, counted_letters(count));
  const bool agreed = POSTRIDER_TRY(ask_to_go_on(question, console));
  if (!agreed) return ExitCode::ok;
  const auto apply = [&](const Session& session, Console& own) {
    return LettersChange(change, options, filter, session, own)
        .without_warning()
        .run_confirmed(std::move(found_in(session)));
  };
  const auto applied =
      POSTRIDER_TRY(for_every_store(all, {.json = options.json}, console, if_usable(apply)));
  return std::max(searched, applied);
}

CommandResult run_change(const DeadLetterChange& change, const Call<DeadOptions>& options,
                         Console& console) {
  const auto& dead = options.flags;
  if (!selects(dead) && !dead.all) {
    return Failure(ExitCode::usage,
                   "no dead letters are selected. Specify ids, a filter or --all.");
  }
  const auto filter = POSTRIDER_TRY(filter_of(dead));
  Session all(options.database);
  POSTRIDER_TRY(all.load(Needs::store, console));
  // One slip must not discard the dead letters of all stores.
  if (all.has_many_stores() && change.apply == &Operations::dead_discard)
    return all.open_loaded(Needs::store, console).error();
  if (all.has_many_stores() && !dead.yes && !dead.dry_run)
    return confirm_for_all_stores(change, dead, filter, all, console);
  const auto run = [&](const Session& session, Console& own) -> CommandResult {
    // Of many stores, only one has the id.
    if (options.api_caller.empty() && !all.has_many_stores()) {
      POSTRIDER_TRY(check_ids_exist(session, dead.ids, "dead list"));
      POSTRIDER_TRY(check_route_exists(session, dead.route.value_or("")));
    }
    return LettersChange(change, dead, filter, session, own).run();
  };
  return for_every_store(all, {.json = dead.json}, console, if_usable(run));
}

CommandResult list_letters(const Call<DeadOptions>& options, const DeadFilter& filter,
                           const Session& session, Console& console) {
  auto tables = tables_of(session);
  const auto window =
      POSTRIDER_TRY(time_window_of(options.flags.since, options.flags.until, tables));
  auto one_more = filter;
  one_more.route = POSTRIDER_TRY(route_filter_of(session, filter.route));
  ++one_more.limit;
  auto letters =
      POSTRIDER_TRY(letters_in_window(*session.backend().operations(), one_more, window, session));
  if (options.api_caller.empty() && !session.settings().pool.serves_many_stores)
    POSTRIDER_TRY(check_route_exists(session, filter.route.value_or("")));
  std::string next;
  if (letters.size() > filter.limit) {
    letters.pop_back();
    const auto& last = letters.back().delivery;
    next = fmt::format("{}:{}", last.event_seq.value(), last.route);
  }
  const auto shown = POSTRIDER_TRY(shown_letters(letters, session));
  if (options.flags.json) {
    Json page;
    page["dead_letters"] = rows_json(shown, letter_fields);
    page["next"] = next.empty() ? Json(nullptr) : Json(next);
    console.print(printed(options.flags.page ? page : page["dead_letters"]));
  } else if (letters.empty()) {
    console.print("No dead letters.\n");
  } else {
    console.print(table_of(shown, console));
  }
  if (!next.empty() && !(options.flags.json && options.flags.page)) {
    const auto& settings = session.settings();
    console.note(
        fmt::format("There are more dead letters. For the next page, use {}--after {}.\n",
                    settings.pool.serves_many_stores ? "--store " + settings.store_name + " " : "",
                    harmless(next)));
  }
  return ExitCode::ok;
}

}  // namespace

CommandResult run_dead_list(const Call<DeadOptions>& options, Console& console) {
  const auto filter = POSTRIDER_TRY(filter_of(options.flags));
  Session all(options.database);
  POSTRIDER_TRY(all.load(Needs::store, console));
  // A cursor belongs to one store.
  if (all.has_many_stores() && filter.after) return all.open_loaded(Needs::store, console).error();
  return for_every_store(all, {.json = options.flags.json}, console,
                         if_usable(std::bind_front(list_letters, options, filter)));
}

CommandResult run_dead_show(const Call<DeadOptions>& options, Console& console) {
  const auto filter = POSTRIDER_TRY(filter_of(options.flags));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto latest = POSTRIDER_TRY(with_latest_rows(filter, session));
  const auto letters =
      POSTRIDER_TRY(session.backend().operations()->dead_letters(latest, session.deadline()));
  if (letters.empty()) {
    return Failure(ExitCode::data,
                   "there is no such dead letter. `postrider dead list` shows them.");
  }
  const auto shown = POSTRIDER_TRY(shown_letters(letters, session));
  const auto fields = letter_fields(shown.front());
  console.print(options.flags.json ? printed(fields.json()) : fields.details(console));
  return ExitCode::ok;
}

CommandResult run_dead_retry(const Call<DeadOptions>& options, Console& console) {
  return run_change({"retry", "Retried", &Operations::dead_retry}, options, console);
}

CommandResult run_dead_discard(const Call<DeadOptions>& options, Console& console) {
  return run_change({"discard", "Discarded", &Operations::dead_discard}, options, console);
}

}  // namespace postrider::cli
