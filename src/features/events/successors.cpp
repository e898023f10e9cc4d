#include "features/events/successors.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/table.hpp"
#include "features/events/event_search.hpp"
#include "features/events/inspection.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

constexpr std::int64_t successor_slice_rows = 10'000;
constexpr int max_successor_slices = 20;
constexpr std::chrono::seconds successor_timeout{3};
constexpr std::size_t max_keyed_letters = 100'000;
// A range also has the dead letters that were not selected, so a few ids share only a narrow one.
constexpr std::size_t max_letters_in_narrow_ranges = 100;
constexpr std::int64_t narrow_range_seqs = 1000;
constexpr std::size_t letters_per_range = 1000;

/// A dead letter with its key, or a job that has started.
struct KeyedRow {
  std::string id;
  std::int64_t seq = 0;
  std::string key;
  std::string queue;  // empty unless it is a job
  std::string route;
};

auto keyed_columns(KeyedRow& row) {
  return std::tie(row.id, row.seq, row.key, row.queue, row.route);
}

struct SentEvent {
  std::int64_t seq = 0;
  std::string type;
  Aggregate aggregate;
  std::string delivery_id;  // empty if the route has no row for it
};

auto sent_columns(SentEvent& row) {
  return std::tie(row.seq, row.type, row.aggregate.type, row.aggregate.id, row.delivery_id);
}

/// The retried dead letters of one queue or route.
struct RetriedKeys {
  struct Key {
    std::set<std::int64_t> letters;
    std::set<std::string> routes;  ///< of the letters
    std::int64_t last_successor = 0;
  };

  std::map<std::string, Key> keys;

  [[nodiscard]] std::int64_t oldest_letter() const {
    auto oldest = *keys.begin()->second.letters.begin();
    for (const auto& [name, key] : keys)
      oldest = std::min(oldest, *key.letters.begin());
    return oldest;
  }

  /// Returns the key if there is only one, so that the database can leave out the other rows.
  [[nodiscard]] std::string only_key() const { return keys.size() == 1 ? keys.begin()->first : ""; }

  /// Returns null unless `seq` comes after a dead letter of the key.
  [[nodiscard]] Key* passed_by(const std::string& name, std::int64_t seq) {
    const auto found = keys.find(name);
    return found != keys.end() && *found->second.letters.begin() < seq ? &found->second : nullptr;
  }
};

/// `letters` is not empty, and is in the order of `seq`.
std::size_t count_in_narrow_range(std::span<const RetriedLetter> letters) {
  const auto end = letters.front().event_seq.value() + narrow_range_seqs;
  const auto is_inside = [&](const RetriedLetter& each) { return each.event_seq.value() < end; };
  return static_cast<std::size_t>(std::ranges::partition_point(letters, is_inside) -
                                  letters.begin());
}

class SuccessorSearch {
 public:
  explicit SuccessorSearch(const Session& session) : inspection_(session) {}

  Successors run(std::span<const RetriedLetter> letters) {
    if (!search(letters)) found_.is_complete = false;
    for (const auto* const group : {&queues_, &routes_}) {
      for (const auto& [name, retried] : *group)
        count_passed_letters(retried);
    }
    return found_;
  }

 private:
  using ReadSlice = std::function<Result<void>(std::int64_t after, std::int64_t last)>;

  Result<void> search(std::span<const RetriedLetter> letters) {
    const bool is_narrow = letters.size() <= max_letters_in_narrow_ranges;
    while (!letters.empty() && may_go_on(retried_ids_.size() < max_keyed_letters)) {
      const auto count =
          is_narrow ? count_in_narrow_range(letters) : std::min(letters_per_range, letters.size());
      POSTRIDER_TRY(read_keys(letters.first(count)));
      letters = letters.subspan(count);
    }
    POSTRIDER_TRY(search_jobs());
    if (routes_.empty()) return {};
    const auto explainer = POSTRIDER_TRY(inspection_.explainer());
    for (auto& [name, retried] : routes_) {
      const auto& known = explainer.current_routes();
      const auto route = std::ranges::find(known, name, [](auto& each) { return each.route.name; });
      if (may_go_on(route != known.end())) POSTRIDER_TRY(search_route(route->route, retried));
    }
    return {};
  }

  bool may_go_on(bool is_possible) {
    if (is_possible && !deadline_.passed()) return true;
    found_.is_complete = false;
    return false;
  }

  Result<void> read_keys(std::span<const RetriedLetter> letters) {
    std::set<std::string> ids;
    for (const auto& letter : letters)
      ids.insert(letter.id.value().to_string());
    auto rows = POSTRIDER_TRY(inspection_.tables().select(
        "successors_keys",
        {{":low", letters.front().event_seq.value()}, {":high", letters.back().event_seq.value()}},
        keyed_columns));
    for (auto& row : rows) {
      if (!ids.contains(row.id)) continue;
      if (row.route.starts_with(subscriber_prefix)) read_former_names();
      follow_subscriber(row);
      retried_ids_.insert(row.id);
      auto& retried = row.queue.empty() ? routes_[row.route] : queues_[row.queue];
      retried.keys[row.key].letters.insert(row.seq);
      retried.keys[row.key].routes.insert(row.route);
    }
    return {};
  }

  void read_former_names() {
    if (std::exchange(has_read_names_, true)) return;
    // Without the privilege to read them, the jobs of a former name are merely not counted.
    const auto registry = runtime::read_registry(inspection_.tables());
    if (!registry) return;
    for (const auto& [name, record] : registry->routes) {
      for (const auto& [former, target] : record.former_names)
        current_names_[former] = name;
    }
  }

  /// A subscriber's dead letters move to its new name and queue, but its finished jobs do not.
  void follow_subscriber(KeyedRow& job) const {
    if (!job.route.starts_with(subscriber_prefix)) return;
    const auto former = job.route;
    if (const auto name = current_names_.find(former); name != current_names_.end())
      job.route = name->second;
    if (!job.key.starts_with(own_key_prefix(former))) return;
    job.queue = "@subscribers";
    job.key = renamed_key(job.key, former, job.route);
  }

  /// Returns null unless the job comes after a retried dead letter of its queue or its subscriber.
  RetriedKeys::Key* key_passed_by(const KeyedRow& job) {
    RetriedKeys::Key* found = nullptr;
    for (auto& [queue, retried] : queues_) {
      auto* const key = retried.passed_by(job.key, job.seq);
      if (key == nullptr) continue;
      if (queue == job.queue) return key;
      if (job.route.starts_with(subscriber_prefix) && key->routes.contains(job.route)) found = key;
    }
    return found;
  }

  /// `slice_end` is the statement that finds the last seq of a slice.
  Result<void> read_slices(const char* slice_end, std::int64_t after, const ReadSlice& read) {
    while (true) {
      const auto last = POSTRIDER_TRY(inspection_.tables().first<std::int64_t>(
          slice_end, {{":after", after}, {":rows", successor_slice_rows}}));
      if (!last || !may_go_on(slices_ < max_successor_slices)) return {};
      ++slices_;
      POSTRIDER_TRY(read(std::exchange(after, *last), *last));
    }
  }

  Result<void> search_jobs() {
    if (queues_.empty()) return {};
    auto oldest = queues_.begin()->second.oldest_letter();
    for (const auto& [queue, retried] : queues_)
      oldest = std::min(oldest, retried.oldest_letter());
    const auto key =
        queues_.size() == 1 && current_names_.empty() ? queues_.begin()->second.only_key() : "";
    const auto read = [&](std::int64_t after, std::int64_t last) -> Result<void> {
      auto jobs = POSTRIDER_TRY(inspection_.tables().select(
          "successors_jobs", {{":after", after}, {":last", last}, {":key", key}}, keyed_columns));
      for (auto& job : jobs) {
        follow_subscriber(job);
        if (retried_ids_.contains(job.id)) continue;
        if (auto* const passed = key_passed_by(job)) add(*passed, job.seq);
      }
      return {};
    };
    return read_slices("successors_jobs_end", oldest, read);
  }

  // A route keeps no row for an event that it has sent at the first attempt, so this reads events.
  Result<void> search_route(const Route& route, RetriedKeys& retried) {
    const std::string global(global_ordering_key);
    const bool is_global = retried.keys.contains(global);
    const auto key = is_global ? "" : retried.only_key();
    const auto read = [&](std::int64_t after, std::int64_t last) -> Result<void> {
      const auto events = POSTRIDER_TRY(inspection_.tables().select(
          "successors_events",
          {{":after", after}, {":last", last}, {":key", key}, {":route", route.name}},
          sent_columns));
      for (const auto& sent : events) {
        auto* const passed =
            retried.passed_by(is_global ? global : aggregate_key(sent.aggregate), sent.seq);
        if (passed == nullptr || retried_ids_.contains(sent.delivery_id)) continue;
        if (!may_go_on(true)) break;
        if (POSTRIDER_TRY(is_on_route(sent, route))) add(*passed, sent.seq);
      }
      return {};
    };
    return read_slices("successors_events_end", retried.oldest_letter(), read);
  }

  Result<bool> is_on_route(const SentEvent& sent, const Route& route) {
    if (!sent.delivery_id.empty()) return true;
    if (!matches(route, sent.type)) return false;
    Event event;
    event.type = sent.type;
    if (!sent.aggregate.type.empty()) event.aggregate = sent.aggregate;
    if (!route.match_headers.empty()) {
      auto stored = POSTRIDER_TRY(inspect::read_headers(inspection_.tables(), Seq(sent.seq)));
      event.headers = std::move(stored.headers);
    }
    return matches(route, event);
  }

  void add(RetriedKeys::Key& key, std::int64_t seq) {
    key.last_successor = std::max(key.last_successor, seq);
    ++found_.count;
  }

  void count_passed_letters(const RetriedKeys& retried) {
    for (const auto& [name, key] : retried.keys) {
      found_.dead_letters += static_cast<std::size_t>(
          std::distance(key.letters.begin(), key.letters.lower_bound(key.last_successor)));
    }
  }

  Inspection inspection_;
  Deadline deadline_ = Deadline::after(successor_timeout);
  int slices_ = 0;
  std::set<std::string> retried_ids_;
  std::map<std::string, std::string> current_names_;  // of routes, by their former names
  bool has_read_names_ = false;
  std::map<std::string, RetriedKeys> queues_;
  std::map<std::string, RetriedKeys> routes_;
  Successors found_;
};

}  // namespace

std::string Successors::warning() const {
  if (count == 0) {
    return is_complete ? ""
                       : "The search for later jobs or events that have already run was cut short. "
                         "It found none, but a retry may still be out of order.\n";
  }
  return fmt::format(
      "{}{} later {} of the same key {} already run, after {}. A retry runs out of order, and may "
      "undo newer work.\n",
      is_complete ? "" : "At least ", count, count == 1 ? "job or event" : "jobs or events",
      count == 1 ? "has" : "have", counted(static_cast<std::int64_t>(dead_letters), "dead letter"));
}

void Successors::add_to(nlohmann::ordered_json& json) const {
  if (count == 0 && is_complete) return;
  json["successors"] = {
      {"count", count}, {"dead_letters", dead_letters}, {"complete", is_complete}};
}

Successors count_successors(std::span<const RetriedLetter> letters, const Session& session) {
  return letters.empty() ? Successors() : SuccessorSearch(session).run(letters);
}

}  // namespace postrider::cli
