#include "cli/every_store.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/mutex.hpp"
#include "base/text.hpp"
#include "cli/identity_holder.hpp"
#include "cli/json_text.hpp"
#include "cli/store_list.hpp"
#include "cli/table.hpp"

namespace postrider::cli {
namespace {

// A few stores run at once, to spare a server that they share. While none of them ends, more are
// started, so that stores that hang do not hold up the rest.
constexpr std::size_t usual_store_threads = 4;
constexpr std::size_t max_store_threads = 16;
constexpr milliseconds store_patience{500};

struct StoreResult {
  ExitCode code = ExitCode::ok;
  Transcript said;
  HeldIdentity identity;
};
using StoreResults = std::map<std::string, StoreResult>;

std::string result_words(ExitCode code) {
  if (code == ExitCode::ok) return "ok";
  return code == ExitCode::exceeded ? "problems found"
                                    : fmt::format("failed ({})", static_cast<int>(code));
}

class StoreRound {
 public:
  StoreRound(const Session& all, const EveryStore& how, Console& console, const StoreWork& work)
      : all_(all), how_(how), work_(work), console_(console) {}

  StoreResults run(const std::set<std::string>& names) {
    std::vector<std::jthread> threads;
    const MutexLock lock(mutex_);
    waiting_ = names;
    while (results_.size() < names.size()) {
      if (!waiting_.empty() && threads.size() < max_threads())
        threads.emplace_back([this, total = names.size()] { serve(total); });
      if (waiting_.empty() || threads.size() >= std::min(usual_store_threads, max_threads()))
        await_standstill(names.size());
    }
    console_.end_progress();
    return results_;
  }

 private:
  [[nodiscard]] std::size_t max_threads() const {
    const auto& pool = all_.settings().pool;
    if (!how_.keeps_session || pool.scope != PoolScope::server) return max_store_threads;
    return std::min(max_store_threads, pool.max_connections / 2);
  }

  /// Returns when all stores have ended, or when none has for a while.
  void await_standstill(std::size_t total) POSTRIDER_REQUIRES(mutex_) {
    for (auto ended = total; results_.size() < total && ended != results_.size();) {
      ended = results_.size();
      if (!running_.empty()) console_.progress("waiting for " + *running_.begin());
      changed_.wait_for(mutex_, store_patience);
    }
  }

  std::optional<std::string> take() {
    const MutexLock lock(mutex_);
    if (waiting_.empty()) return std::nullopt;
    return *running_.insert(waiting_.extract(waiting_.begin())).position;
  }

  void serve(std::size_t total) {
    while (const auto name = take()) {
      const auto result = visit(*name);
      note(*name, result.said.complaints);
      const MutexLock lock(mutex_);
      running_.erase(*name);
      results_[*name] = result;
      console_.note(fmt::format("[{}/{}] {}: {}\n", results_.size(), total, *name,
                                result_words(result.code)));
      changed_.notify_all();
    }
  }

  StoreResult visit(const std::string& name) {
    StoreResult result;
    Console own(result.said, console_, [&](std::string_view text) { note(name, text); });
    // The admin API never looks up the secrets of routes.
    const auto needs = all_.options().inherited != nullptr ? Needs::store_in_daemon : how_.needs;
    Session session(all_.options());
    const auto opened = session.open_store(all_, name, needs, own);
    result.code = opened ? own.report(work_(session, own)) : own.report(opened);
    if (how_.checks_list && result.code <= ExitCode::exceeded) {
      if (const auto read = read_held_identity(session)) result.identity = *read;
    }
    return result;
  }

  void note(const std::string& name, std::string_view text) {
    constexpr std::string_view program = "postrider: ";
    const MutexLock lock(mutex_);
    for (auto& line : split(text, '\n')) {
      if (line.starts_with(program)) line.erase(0, program.size());
      if (!line.empty()) console_.note(fmt::format("{}store {}: {}\n", program, name, line));
    }
  }

  const Session& all_;
  const EveryStore& how_;
  const StoreWork& work_;
  Mutex mutex_;
  Condition changed_;
  Console& console_;  ///< Writing to it needs the mutex.
  std::set<std::string> waiting_ POSTRIDER_GUARDED_BY(mutex_);
  std::set<std::string> running_ POSTRIDER_GUARDED_BY(mutex_);
  StoreResults results_ POSTRIDER_GUARDED_BY(mutex_);
};

void report_equal_identities(StoreResults& results, Console& console) {
  IdentitiesByStore identities;
  for (const auto& [name, result] : results)
    identities[name] = result.identity;
  for (auto& [name, result] : results) {
    const auto conflict = identity_conflict(name, identities);
    if (!conflict) continue;
    result.code = ExitCode::exceeded;
    result.said.complaints = *conflict;
    console.complain("store " + name, result.said.complaints);
  }
}

std::string results_text(const StoreResults& results, const Console& console) {
  std::string text;
  std::map<ExitCode, std::vector<std::string>, std::greater<>> names;
  for (const auto& [name, result] : results) {
    names[result.code].push_back(name);
    if (result.said.output.empty()) continue;
    text += console.styled(Style::bold, "== " + name + " ==") + "\n" + result.said.output + "\n";
  }
  text += fmt::format("ok: {} of {}\n", names[ExitCode::ok].size(),
                      counted(std::ssize(results), "store"));
  names.erase(ExitCode::ok);
  for (const auto& [code, stores] : names) {
    text += fmt::format("{}: {}\n", console.styled(Style::red, result_words(code)),
                        fmt::join(stores, ", "));
  }
  return text;
}

std::string results_json(const StoreResults& results, ExitCode worst, const std::string& unlisted) {
  using Document = nlohmann::ordered_json;
  const auto or_null = [](const std::string& text) {
    return text.empty() ? Document() : Document(text);
  };
  Document json{{"ok", worst == ExitCode::ok},
                {"discovery_error", or_null(unlisted)},
                {"stores", Document::array()}};
  for (const auto& [name, result] : results) {
    const auto own = Document::parse(result.said.output, nullptr, false);
    json["stores"].push_back({{"store", name},
                              {"exit_code", static_cast<int>(result.code)},
                              {"error", or_null(result.said.complaints)},
                              {"result", own.is_discarded() ? Document() : own}});
  }
  return printed(json);
}

}  // namespace

CommandResult for_every_store(const DatabaseOptions& database, const EveryStore& how,
                              Console& console, const StoreWork& work) {
  Session session(database);
  POSTRIDER_TRY(session.load(how.needs, console, how.overrides));
  return for_every_store(session, how, console, work);
}

StoreWork if_usable(StoreWork work) {
  return [work = std::move(work)](const Session& session, Console& console) -> CommandResult {
    POSTRIDER_TRY(session.check_usable(Needs::store));
    return work(session, console);
  };
}

CommandResult for_every_store(Session& session, const EveryStore& how, Console& console,
                              const StoreWork& work) {
  if (!session.has_many_stores()) {
    POSTRIDER_TRY(session.open_loaded(how.needs, console));
    const auto code = POSTRIDER_TRY(work(session, console));
    if (!how.checks_list || code > ExitCode::exceeded) return code;
    const auto own = check_chosen_store(session);
    if (!own) return Failure(ExitCode::exceeded, own.error().message, "store");
    return code;
  }
  const auto list = list_stores(session);
  auto worst = list.skipped.empty() ? ExitCode::ok : ExitCode::data;
  if (list.failure) worst = exit_code_of(list.failure->code);
  auto unlisted =
      list.failure ? list.failure->message : fmt::format("{}", fmt::join(list.skipped, " "));
  if (how.checks_list && !list.emptiness.empty()) {
    worst = ExitCode::exceeded;
    unlisted = list.emptiness;
  }
  if (!unlisted.empty()) console.complain("stores.query", harmless(unlisted));
  auto results = StoreRound(session, how, console, work).run(list.names);
  report_equal_identities(results, console);
  for (const auto& [name, result] : results)
    worst = std::max(worst, result.code);
  const bool is_taken = how.output_is_taken != nullptr && *how.output_is_taken;
  const auto say = is_taken ? &Console::note : &Console::print;
  (console.*say)(how.json ? results_json(results, worst, unlisted)
                          : results_text(results, console) +
                                (unlisted.empty() ? "" : "The list of stores is incomplete.\n"));
  // The API would answer an error without the results of the other stores.
  return session.options().inherited != nullptr ? ExitCode::ok : worst;
}

}  // namespace postrider::cli
