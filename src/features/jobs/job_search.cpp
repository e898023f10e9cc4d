#include "features/jobs/job_search.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <compare>
#include <limits>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <postrider/schedule.hpp>

#include "base/utf8.hpp"
#include "cli/given.hpp"
#include "config/typed_text.hpp"
#include "features/common/paging.hpp"
#include "features/common/saga_work.hpp"
#include "features/common/time_window.hpp"
#include "features/jobs/owed_jobs.hpp"
#include "store/common/list_parameters.hpp"
#include "values/job_check.hpp"
#include "values/owed_deliveries.hpp"
#include "values/reservations.hpp"

namespace postrider::cli {
namespace {

// A request occupies one of the admin server's few threads while it scans.
constexpr milliseconds api_job_scan_timeout = std::chrono::seconds(10);
constexpr milliseconds max_api_job_scan_timeout = std::chrono::seconds(20);
// Slices grow while they are quick, because large payloads can make a row a thousand times dearer.
constexpr std::int64_t min_slice_rows = 32;
constexpr std::int64_t first_slice_rows = 256;
constexpr std::int64_t max_slice_rows = 16'384;
constexpr milliseconds quick_slice{100};

struct JobPlace {
  std::int64_t event_seq = 0;
  std::string route;
  friend auto operator<=>(const JobPlace&, const JobPlace&) = default;
};

struct SliceRow {
  JobPlace place;
  std::string row;
  std::string id;
  std::string status;
  std::string name_start;
  JobCause cause;
};

auto place_columns(JobPlace& place) {
  return std::tie(place.event_seq, place.route);
}

auto slice_columns(SliceRow& row) {
  return std::tie(row.place.event_seq, row.place.route, row.row, row.id, row.status,
                  row.name_start);
}

FoundJob found_job_of(const SliceRow& row) {
  return {Seq(row.place.event_seq), DeliveryId(Uuid::parse(row.row).value()),
          parse_delivery_status(row.status).value_or(DeliveryStatus::pending)};
}

/// A row that a job has got since it was read as owed takes its place.
void add_owed_jobs(const std::vector<JobDetail>& owed, std::vector<SliceRow>& rows) {
  std::set<JobPlace> stored;
  for (const auto& row : owed.empty() ? std::span<SliceRow>() : rows)
    stored.insert(row.place);
  for (const auto& job : owed) {
    const JobPlace place{job.delivery.event_seq.value(), job.delivery.route};
    const auto id = job.first_id.value().to_string();
    if (!stored.contains(place))
      rows.push_back({place, id, id, std::string(to_string(job.delivery.status)), "", {}});
  }
}

/// The name is checked, because with quotes in it a viewer could probe the values of other headers.
Result<std::string> schedule_header_text(const std::string& schedule) {
  if (schedule.empty()) return std::string();
  std::vector<std::string> faults;
  check_job_name(faults, schedule);
  if (!faults.empty())
    return bad_input("--schedule is not a schedule's name. `postrider schedule list` shows them.");
  return fmt::format(R"("{}":"{}")", schedule_header, schedule);
}

bool needs_causes(const JobSearchOptions& options) {
  return options.by_cause || !options.cause.value_or("").empty();
}

Result<SqlParameters> job_conditions(const JobSearchOptions& options, JobAction action,
                                     Tables& tables) {
  for (const auto& [name, value] : options.filters()) {
    if (*value && first_invalid_utf8(**value))
      return bad_input(fmt::format("--{} is not valid UTF-8.", name));
  }
  const auto window =
      POSTRIDER_TRY(time_window_of(options.since.value_or(""), options.until.value_or(""), tables));
  const auto header = POSTRIDER_TRY(schedule_header_text(options.schedule.value_or("")));
  const auto now = POSTRIDER_TRY(tables.now());
  const auto key = options.key.value_or("");
  const auto slash = key.find('/');
  const auto payload = options.payload_contains.value_or("");
  const auto type = options.type.value_or("");
  const auto status = options.status.value_or("");
  if (needs_causes(options) && !status.empty() && status != "failed")
    return bad_input("only failed jobs have a cause. Leave out --status.");
  constexpr std::array action_names{"", "retry", "cancel", "rerun", "discard"};
  return SqlParameters{
      {":queue", options.queue.value_or("")},
      {":job", options.job.value_or("")},
      {":name", options.name.value_or("")},
      {":status", status == "running" ? std::string("dispatched") : status},
      {":code", options.code.value_or("")},
      {":by_time", window.is_open() ? "" : "yes"},
      {":since", window.since.value_or(Timestamp())},
      {":until", window.until.value_or(now + std::chrono::years(1000))},
      {":action", action_names.at(static_cast<std::size_t>(action))},
      {":now", now},
      {":by_event", key.empty() && header.empty() && payload.empty() && type.empty() ? "" : "yes"},
      {":type", type},
      {":key", key},
      {":key_type", slash == std::string::npos ? std::string() : key.substr(0, slash)},
      {":key_id", key.substr(slash + 1)},
      {":header", header},
      {":payload", payload},
      {":escaped_payload", ascii_escaped(payload)}};
}

Result<std::optional<Deadline>> scan_deadline(const Call<JobSearchOptions>& call) {
  std::optional<milliseconds> timeout;
  if (!call.flags.scan_timeout.empty())
    timeout = POSTRIDER_TRY(duration_of(call.flags.scan_timeout, "--scan-timeout"));
  if (!call.api_caller.empty())
    timeout = std::min(timeout.value_or(api_job_scan_timeout), max_api_job_scan_timeout);
  return timeout ? std::optional(Deadline::after(*timeout)) : std::nullopt;
}

/// One search. A cursor is the id of the last row that was found, or the number of the last event
/// that was searched. For a search that goes oldest first, "~" and the last number follow.
class JobScan {
 public:
  JobScan(const JobSearchOptions& options, JobAction action, std::size_t limit,
          SqlParameters conditions, bool reads_messages, Tables& tables)
      : options_(options),
        action_(action),
        limit_(limit),
        conditions_(std::move(conditions)),
        reads_messages_(reads_messages),
        tables_(tables),
        upwards_(action == JobAction::retry || action == JobAction::rerun),
        variant_(options.status == "failed" || action == JobAction::discard || needs_causes(options)
                     ? "_failed"
                     : ""),
        finds_owed_(variant_.empty() && !upwards_) {}

  /// An id stands for the latest generation of its job, unless the row was counted.
  Result<JobMatches> of_ids(const std::vector<std::string>& given, bool is_counted) {
    std::vector<std::string> ids;
    std::vector<DeliveryId> maybe_owed;
    for (const auto& each : given) {
      const auto id = POSTRIDER_TRY(id_of(each, "a job"));
      ids.push_back(id.to_string());
      if (finds_owed_) maybe_owed.emplace_back(id);
    }
    auto parameters = conditions_;
    parameters.insert(parameters.end(), {{":low", std::int64_t{0}},
                                         {":high", std::numeric_limits<std::int64_t>::max()}});
    const auto owed = POSTRIDER_TRY(find_owed_jobs(tables_, maybe_owed, parameters));
    parameters.insert(parameters.end(),
                      {store::id_list(ids), {":is_counted", is_counted ? "yes" : ""}});
    auto named =
        POSTRIDER_TRY(tables_.select("job_search_ids", std::move(parameters), slice_columns));
    add_owed_jobs(owed, named);
    std::vector<SliceRow> rows;
    // The errors of a range are read at once, and these rows may be far apart.
    for (const auto& row : named) {
      const auto wanted = POSTRIDER_TRY(with_wanted_errors({row}));
      rows.append_range(wanted);
    }
    POSTRIDER_TRY(keep(std::move(rows)));
    // The caller knows its ids, and needs no cursor.
    matches_.next.clear();
    return std::move(matches_);
  }

  Result<JobMatches> of_table(std::optional<Deadline> deadline, Console& console) {
    POSTRIDER_TRY(find_range());
    for (auto rows = first_slice_rows; low_ <= high_;) {
      const auto quick_until = Deadline::after(quick_slice);
      const auto slow_after = Deadline::after(4 * quick_slice);
      const auto end = POSTRIDER_TRY(search_slice(rows));
      if (!matches_.cut.empty() || low_ > high_) break;
      if (matches_.jobs.size() == limit_) {
        cut("limit", matches_.cursor_after(matches_.jobs.back()));
        break;
      }
      if (deadline && deadline->passed()) {
        cut("timeout", std::to_string(end) + matches_.cursor_suffix);
        break;
      }
      if (!quick_until.passed()) rows = std::min(rows * 2, max_slice_rows);
      if (slow_after.passed()) rows = std::max(rows / 2, min_slice_rows);
      console.progress(fmt::format("{} found, {}% searched", matches_.jobs.size(), percent()));
    }
    return std::move(matches_);
  }

 private:
  Result<void> find_range() {
    const auto owed = finds_owed_ ? POSTRIDER_TRY(owed_bounds(tables_)) : std::nullopt;
    finds_owed_ = owed.has_value();
    const auto bounds =
        POSTRIDER_TRY(tables_.select<std::int64_t, std::int64_t>("job_search_bounds"));
    std::tie(first_, last_) = bounds.at(0);
    if (owed) {
      first_ = last_ == 0 ? owed->first : std::min(first_, owed->first);
      last_ = std::max(last_, owed->second);
    }
    const auto& after = options_.after;
    const auto tilde = after.find('~');
    if (tilde != std::string::npos) last_ = POSTRIDER_TRY(cursor_number(after.substr(tilde + 1)));
    if (upwards_) matches_.cursor_suffix = fmt::format("~{}", last_);
    low_ = first_;
    high_ = last_;
    if (after.empty()) return {};
    const auto id = Uuid::parse(after.substr(0, tilde));
    if (!id) {
      const auto searched = POSTRIDER_TRY(cursor_number(after.substr(0, tilde)));
      pass(searched);
      return {};
    }
    const auto waiting = POSTRIDER_TRY(find_owed_job(tables_, DeliveryId(*id)));
    auto found = POSTRIDER_TRY(
        tables_.select("job_search_place", {{":id", id->to_string()}}, place_columns));
    if (waiting) found.push_back({waiting->delivery.event_seq.value(), waiting->delivery.route});
    if (found.empty())
      return bad_input("--after names a job that is unknown or purged. Start again without it.");
    after_ = found.front();
    (upwards_ ? low_ : high_) = after_->event_seq;
    return {};
  }

  static Result<std::int64_t> cursor_number(const std::string& text) {
    constexpr std::int64_t max_number = std::int64_t{1} << 62;
    const auto number = config::parse_integer(text);
    if (number && *number >= 0 && *number <= max_number) return *number;
    return bad_input("--after needs the position that the previous page printed.");
  }

  /// Takes the events up to `end` out of the range that is left.
  void pass(std::int64_t end) {
    if (upwards_) {
      low_ = end + 1;
    } else {
      high_ = end - 1;
    }
  }

  /// Returns the number of the slice's last event.
  Result<std::int64_t> search_slice(std::int64_t rows) {
    auto reach = POSTRIDER_TRY(
        tables_.first<std::int64_t>((upwards_ ? "job_search_up" : "job_search_down") + variant_,
                                    {{":start", upwards_ ? low_ : high_}, {":rows", rows}}));
    if (finds_owed_) {
      const auto owed_reach = POSTRIDER_TRY(tables_.first<std::int64_t>(
          "owed_jobs_down", {{":start", high_}, {":rows", rows / seqs_per_owed_row}}));
      reach = std::max(reach, owed_reach);
    }
    const auto end = std::clamp(reach.value_or(upwards_ ? high_ : low_), low_, high_);
    auto found = POSTRIDER_TRY(upwards_ ? slice(low_, end) : slice(end, high_));
    pass(end);
    POSTRIDER_TRY(keep(std::move(found)));
    return end;
  }

  Result<std::vector<SliceRow>> slice(std::int64_t low, std::int64_t high) {
    auto parameters = conditions_;
    parameters.insert(parameters.end(), {{":low", low}, {":high", high}});
    std::vector<JobDetail> owed;
    if (finds_owed_) owed = POSTRIDER_TRY(owed_jobs_in_slice(tables_, low, parameters));
    auto rows = POSTRIDER_TRY(
        tables_.select("job_search_slice" + variant_, std::move(parameters), slice_columns));
    add_owed_jobs(owed, rows);
    return with_wanted_errors(std::move(rows));
  }

  Result<std::vector<SliceRow>> with_wanted_errors(std::vector<SliceRow> rows) {
    if (!rows.empty() && needs_causes(options_)) POSTRIDER_TRY(match_causes(rows));
    if (rows.empty() || options_.error_contains.value_or("").empty()) return rows;
    const auto [lowest, highest] = std::ranges::minmax(rows, {}, &SliceRow::place);
    const auto with_text = POSTRIDER_TRY(tables_.values<std::string>(
        "job_search_errors" + variant_, {{":low", lowest.place.event_seq},
                                         {":high", highest.place.event_seq},
                                         {":text", *options_.error_contains}}));
    const std::set<std::string> wanted(with_text.begin(), with_text.end());
    std::erase_if(rows, [&](const SliceRow& row) { return !wanted.contains(row.row); });
    return rows;
  }

  /// Gives each row its cause, and drops those with another cause than the wanted one.
  Result<void> match_causes(std::vector<SliceRow>& rows) {
    const auto [lowest, highest] = std::ranges::minmax(rows, {}, &SliceRow::place);
    auto causes = POSTRIDER_TRY(
        read_job_causes(tables_, lowest.place.event_seq, highest.place.event_seq, reads_messages_));
    std::erase_if(rows, [&](const SliceRow& row) { return !causes.contains(row.row); });
    for (auto& row : rows)
      row.cause = std::move(causes.at(row.row));
    if (const auto wanted = options_.cause.value_or(""); !wanted.empty())
      std::erase_if(rows, [&](const SliceRow& row) { return row.cause.id() != wanted; });
    return {};
  }

  Result<void> keep(std::vector<SliceRow> rows) {
    std::ranges::sort(rows, {}, &SliceRow::place);
    if (!upwards_) std::ranges::reverse(rows);
    for (const auto& row : rows) {
      if (after_ && (upwards_ ? row.place <= *after_ : row.place >= *after_)) continue;
      if (matches_.jobs.size() == limit_) {
        cut("limit", matches_.cursor_after(matches_.jobs.back()));
        break;
      }
      std::optional<std::string> saga;
      if (action_ == JobAction::cancel || action_ == JobAction::discard)
        saga = POSTRIDER_TRY(unfinished_saga_of(tables_, row.name_start, Seq(row.place.event_seq)));
      if (saga) {
        ++matches_.of_sagas;
      } else {
        matches_.jobs.push_back(found_job_of(row));
        if (options_.by_cause) matches_.causes.add(row.cause, row.id);
      }
    }
    return {};
  }

  void cut(std::string_view why, std::string next) {
    matches_.cut = why;
    matches_.next = std::move(next);
    matches_.percent = percent();
  }

  [[nodiscard]] int percent() const {
    const auto left = static_cast<double>(std::max<std::int64_t>(high_ - low_ + 1, 0));
    const auto all = static_cast<double>(std::max<std::int64_t>(last_ - first_ + 1, 1));
    return static_cast<int>(std::clamp(100 - 100 * left / all, 0.0, 99.0));
  }

  const JobSearchOptions& options_;
  const JobAction action_;
  const std::size_t limit_;
  const SqlParameters conditions_;
  const bool reads_messages_;
  Tables& tables_;
  const bool upwards_;
  const std::string variant_;  // the suffix of the statements' names
  bool finds_owed_;            // Jobs without a row may match.
  std::int64_t first_ = 0;     // the events of the whole search
  std::int64_t last_ = 0;
  std::int64_t low_ = 0;  // those that are left
  std::int64_t high_ = 0;
  std::optional<JobPlace> after_;
  JobMatches matches_;
};

}  // namespace

std::string ascii_escaped(const std::string& text) {
  std::string escaped;
  for (std::string_view rest = text; !rest.empty();) {
    const auto is_ascii = [](char c) { return static_cast<unsigned char>(c) < 0x80; };
    const bool plain = is_ascii(rest.front());
    const auto end = std::ranges::find_if(rest, [&](char c) { return is_ascii(c) != plain; });
    const auto run = rest.substr(0, static_cast<std::size_t>(end - rest.begin()));
    const auto quoted = plain ? std::string() : nlohmann::json(run).dump(-1, ' ', true);
    escaped += plain ? std::string(run) : quoted.substr(1, quoted.size() - 2);
    rest.remove_prefix(run.size());
  }
  return escaped == text ? "" : escaped;
}

Result<JobMatches> find_jobs(const Call<JobSearchOptions>& call, JobAction action,
                             std::size_t limit, Tables& tables, Console& console) {
  const auto& batches = call.flags.batches;
  const auto options = batches.batch ? JobSearchOptions() : call.flags;
  const auto ids = batches.batch ? batches.keys() : options.all_ids();
  const auto deadline = POSTRIDER_TRY(scan_deadline(call));
  auto conditions = POSTRIDER_TRY(job_conditions(options, action, tables));
  const bool reads_messages = needs_causes(options) && may_read_messages(call);
  JobScan scan(options, action, limit, std::move(conditions), reads_messages, tables);
  auto matches =
      ids.empty() ? scan.of_table(deadline, console) : scan.of_ids(ids, batches.batch.has_value());
  console.end_progress();
  return matches;
}

void add_search_json(const JobMatches& matches, nlohmann::ordered_json& json) {
  json["next"] = next_json(matches.next);
  json["search"] = {{"cut", next_json(std::string(matches.cut))}, {"percent", matches.percent}};
}

std::string described_filter(const JobSearchOptions& options) {
  std::string text;
  for (const auto& [name, value] : options.filters()) {
    if (!*value) continue;
    const bool is_secret = name.ends_with("-contains") || name == "cause";
    text += fmt::format("{}{}={}", text.empty() ? "" : " ", name,
                        is_secret ? "(hidden)" : clean_text(**value, 255));
  }
  return text.empty() && options.all_ids().empty() ? "all" : text;
}

}  // namespace postrider::cli
