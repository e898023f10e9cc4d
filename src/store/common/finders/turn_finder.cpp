#include "store/common/finders/turn_finder.hpp"

#include <algorithm>
#include <iterator>

#include "base/try.hpp"

namespace postrider::store {
namespace {

constexpr std::array key_kinds = {KeyKind::fairness, KeyKind::serial};
/// A key that is forgotten stands in line from its due time again.
constexpr std::size_t remembered_turns = 4096;
constexpr std::size_t max_recent_keys = 32;
constexpr milliseconds room_lasts{100};

template <class ByKind>
auto& of_kind(ByKind& values, KeyKind kind) {
  return values.at(static_cast<std::size_t>(kind));
}

std::string turn_key(const WaitingJob& job) {
  return job.fairness_key.value_or(job.serial_key.value_or(""));
}

std::size_t share_of(std::size_t jobs, std::size_t keys) {
  return (jobs + keys - 1) / keys;
}

/// Reads the jobs that may start of a set of keys, and more of each while too few have been found.
class ReadyJobs {
 public:
  using KeySets = std::array<std::set<std::string>, 2>;

  ReadyJobs(LaneReads& reads, KeySets keys) : reads_(reads), keys_(std::move(keys)) {}

  Result<std::map<JobPlace, WaitingJob>> read(std::size_t wanted) {
    for (std::size_t found = 0; found < wanted && per_key_ < wanted; found = count_in_rounds()) {
      const auto keys = keys_[0].size() + keys_[1].size();
      if (keys == 0) break;
      per_key_ = std::min(per_key_ + std::max(share_of(wanted - found, keys), per_key_), wanted);
      POSTRIDER_TRY(read_fairness_keys());
      POSTRIDER_TRY(read_keys(KeyKind::serial));
    }
    return std::move(jobs_);
  }

 private:
  /// Only its serial key tells whether a job may start. It may have to wait, so a fairness key that
  /// has such jobs is read a little further.
  Result<void> read_fairness_keys() {
    std::vector<std::string> with_serial_keys;
    const auto undecided = POSTRIDER_TRY(read_keys(KeyKind::fairness));
    for (const auto& job : undecided) {
      if (std::ranges::count(with_serial_keys, turn_key(job)) == 0)
        with_serial_keys.push_back(turn_key(job));
    }
    if (with_serial_keys.empty()) return {};
    const auto more = POSTRIDER_TRY(
        reads_.first_jobs(KeyKind::fairness, with_serial_keys, per_key_ + LaneTurns::margin));
    for (const auto& job : more) {
      if (job.serial_key) {
        of_kind(keys_, KeyKind::serial).insert(*job.serial_key);
      } else {
        jobs_.try_emplace(job.place, job);
      }
    }
    return {};
  }

  /// Keeps the keys that may have more jobs. Returns the jobs that a serial key may hold back.
  Result<WaitingJobs> read_keys(KeyKind kind) {
    auto& keys = of_kind(keys_, kind);
    WaitingJobs undecided;
    if (keys.empty()) return undecided;
    const std::vector<std::string> names(keys.begin(), keys.end());
    auto jobs = POSTRIDER_TRY(reads_.first_jobs(kind, names, per_key_));
    keys.clear();
    std::map<std::string, std::size_t> counts;
    for (auto& job : jobs) {
      const auto key = job.key(kind).value_or("");
      const bool is_serial = kind == KeyKind::serial;
      const bool may_have_more = !is_serial || std::cmp_less(per_key_, job.serial_limit);
      if (++counts[key] == per_key_ && may_have_more) keys.insert(key);
      if (!is_serial && job.serial_key) {
        undecided.push_back(std::move(job));
      } else {
        jobs_.try_emplace(job.place, job);
      }
    }
    return undecided;
  }

  /// The jobs of the rounds that have been read for every key.
  [[nodiscard]] std::size_t count_in_rounds() const {
    std::map<std::string, std::size_t> counts;
    std::size_t jobs = 0;
    for (const auto& [place, job] : jobs_) {
      if (++counts[turn_key(job)] <= per_key_) ++jobs;
    }
    return jobs;
  }

  LaneReads& reads_;
  KeySets keys_;
  std::size_t per_key_ = 0;
  std::map<JobPlace, WaitingJob> jobs_;
};

}  // namespace

Result<WaitingJobs> LaneTurns::choose(LaneReads& reads, std::size_t wanted, Timestamp now) {
  const bool has_room =
      had_room_at_ && *had_room_at_ <= now && now - *had_room_at_ < room_lasts && wanted >= wanted_;
  now_ = now;
  sees_every_key_ = false;
  offered_.clear();
  for (auto& walk : walks_)
    walk.keys.reset();
  choice_ = Choice::none;
  if (has_room) return WaitingJobs();
  had_room_at_.reset();
  wanted_ = wanted;
  const auto count = wanted + margin;
  offered_ = POSTRIDER_TRY(reads.front(count));
  const bool in_order = POSTRIDER_TRY(is_in_order(reads, offered_, wanted));
  choice_ = in_order ? Choice::oldest : Choice::dealt;
  if (in_order) return WaitingJobs();

  sees_every_key_ = true;
  KeySets keys;
  JobsByPlace keyless;
  for (const auto& job : offered_) {
    if (job.is_passed) continue;
    if (!job.has_key()) keyless.emplace(job.place, job);
    for (const auto kind : key_kinds) {
      if (const auto& key = job.key(kind)) of_kind(keys, kind).insert(*key);
    }
  }
  if (offered_.size() == count) {
    for (const auto kind : key_kinds)
      POSTRIDER_TRY(walk_on(reads, kind, count, keys));
    if (keyless.size() < wanted) {
      const auto further_back = POSTRIDER_TRY(keyless_.next(reads, wanted, now));
      for (const auto& job : further_back)
        keyless.emplace(job.place, job);
    }
  }
  const auto keyed = POSTRIDER_TRY(ReadyJobs(reads, std::move(keys)).read(wanted));
  for (const auto kind : key_kinds) {
    auto& first_jobs = of_kind(walks_, kind).first_jobs;
    first_jobs.clear();
    for (const auto& [place, job] : keyed) {
      if (const auto& key = job.key(kind)) first_jobs.try_emplace(*key, job);
    }
  }
  offered_ = alternate(deal(keyed, count), keyless);
  return offered_;
}

/// Whether the oldest jobs are also the next in turn, as they are when few jobs share a key.
Result<bool> LaneTurns::is_in_order(LaneReads& reads, const WaitingJobs& front,
                                    std::size_t wanted) const {
  const bool is_whole_lane = front.size() < wanted + margin;
  if (is_whole_lane && std::ranges::none_of(front, &WaitingJob::has_key)) return true;
  std::set<std::string> seen;
  std::vector<std::string> serial_keys;
  std::set<Uuid> unconfirmed;
  for (std::size_t i = 0; i < std::min(wanted, front.size()); ++i) {
    const auto& job = front[i];
    if (job.is_passed) return false;
    if (turn_of(job).second > 0 || !seen.insert(turn_key(job)).second) return false;
    if (!job.serial_key) continue;
    serial_keys.push_back(*job.serial_key);
    unconfirmed.insert(job.place.id);
  }
  if (front.size() <= wanted || serial_keys.empty()) return true;
  // The store would replace a job that has to wait by the next oldest, whatever its key.
  const auto ready = POSTRIDER_TRY(reads.first_jobs(KeyKind::serial, serial_keys, 1));
  for (const auto& job : ready)
    unconfirmed.erase(job.place.id);
  return unconfirmed.empty();
}

Result<void> LaneTurns::walk_on(LaneReads& reads, KeyKind kind, std::size_t count, KeySets& keys) {
  auto& walk = of_kind(walks_, kind);
  auto& found = of_kind(keys, kind);
  const auto next = POSTRIDER_TRY(reads.keys_after(kind, walk.after, count));
  found.insert(next.begin(), next.end());
  walk.keys = next;
  walk.reached_end = next.size() < count;
  if (!walk.lap_started) walk.lap_started = Turn(now_, fetched_);
  if (walk.reached_end && walk.after.empty()) return {};
  sees_every_key_ = false;
  if (walk.reached_end) {
    const auto first = POSTRIDER_TRY(reads.keys_after(kind, "", count - next.size()));
    found.insert(first.begin(), first.end());
  }
  // Most keys may be idle or blocked. The few that are at work then need not wait for the walk.
  for (const auto& [recent_kind, key] : recent_keys_) {
    if (recent_kind == kind) found.insert(key);
  }
  return {};
}

/// Gives each key one job in each round, in the order in which the keys stand in line.
WaitingJobs LaneTurns::deal(const JobsByPlace& keyed, std::size_t count) const {
  struct Hand {
    std::size_t round = 0;
    Turn turn;
    JobPlace first;
    const WaitingJob* job = nullptr;
  };
  std::map<std::string, Hand> next_of_key;
  std::vector<Hand> hands;
  for (const auto& [place, job] : keyed) {
    auto& next = next_of_key.try_emplace(turn_key(job), Hand{0, turn_of(job), place}).first->second;
    hands.push_back({next.round++, next.turn, next.first, &job});
  }
  std::ranges::sort(hands, [](const Hand& left, const Hand& right) {
    if (left.round != right.round) return left.round < right.round;
    return left.turn != right.turn ? left.turn < right.turn : left.first < right.first;
  });
  WaitingJobs jobs;
  for (std::size_t i = 0; i < std::min(count, hands.size()); ++i)
    jobs.push_back(*hands[i].job);
  return jobs;
}

WaitingJobs LaneTurns::alternate(WaitingJobs keyed, const JobsByPlace& keyless) const {
  if (keyless.empty()) return keyed;
  auto with = keyed.begin();
  auto without = keyless.begin();
  bool keyless_is_next = keyed.empty() || keyless_goes_first(without->first, with->place);
  WaitingJobs jobs;
  while (with != keyed.end() || without != keyless.end()) {
    if (keyless_is_next && without != keyless.end()) jobs.push_back((without++)->second);
    if (!keyless_is_next && with != keyed.end()) jobs.push_back(std::move(*with++));
    keyless_is_next = !keyless_is_next;
  }
  return jobs;
}

bool LaneTurns::keyless_goes_first(const JobPlace& keyless, const JobPlace& keyed) const {
  const auto number_of = [&](const JobPlace& place) {
    const auto returned = fetched_jobs_.find(place);
    return returned == fetched_jobs_.end() ? fetched_ + 1 : returned->second.number;
  };
  if (number_of(keyless) != number_of(keyed)) return number_of(keyless) < number_of(keyed);
  return keyless_is_next_.value_or(keyless < keyed);
}

LaneTurns::Turn LaneTurns::turn_of(const WaitingJob& job) const {
  if (const auto returned = fetched_jobs_.find(job.place); returned != fetched_jobs_.end())
    return returned->second.turn;
  const Turn due(job.place.available_at, 0);
  const auto served = served_.find(turn_key(job));
  return served == served_.end() ? due : std::max(due, served->second);
}

// A job that the store has passed over is locked, mostly by another worker that fetches it. It has
// had its turn too, or else it would hold up the walk.
void LaneTurns::on_fetched(const std::set<Uuid>& ids) {
  auto offered = std::exchange(offered_, {});
  const auto is_fetched = [&](const WaitingJob& job) { return ids.contains(job.place.id); };
  if (ids.size() >= wanted_) {
    had_room_at_.reset();
  } else if (sees_every_key_ && std::ranges::all_of(offered, is_fetched)) {
    had_room_at_ = now_;
  }
  while (!offered.empty() && !is_fetched(offered.back()))
    offered.pop_back();
  for (const auto& job : offered)
    mark_served(job, is_fetched(job));
  for (auto& walk : walks_)
    advance(walk);
  if (fetched_jobs_.size() >= 2 * remembered_turns) {
    std::erase_if(fetched_jobs_,
                  [&](const auto& job) { return job.second.number + remembered_turns < fetched_; });
  }
  if (served_.size() < 2 * remembered_turns) return;
  std::erase_if(served_,
                [&](const auto& key) { return key.second.second + remembered_turns < fetched_; });
}

bool LaneTurns::on_fetched_oldest(WaitingJobs jobs, Timestamp now) {
  now_ = now;
  std::set<Uuid> ids;
  std::size_t keyless = 0;
  bool was_in_turn = true;
  for (const auto& job : jobs) {
    ids.insert(job.place.id);
    was_in_turn = was_in_turn && turn_of(job).second == 0 && (job.has_key() || ++keyless == 1);
  }
  wanted_ = jobs.size();
  offered_ = std::move(jobs);
  on_fetched(ids);
  return was_in_turn;
}

void LaneTurns::mark_served(const WaitingJob& job, bool is_fetched) {
  if (is_fetched) {
    fetched_jobs_.try_emplace(job.place, Fetched{turn_of(job), fetched_ + 1});
  } else {
    fetched_jobs_.erase(job.place);
  }
  served_[turn_key(job)] = {now_, ++fetched_};
  keyless_is_next_ = job.has_key();
  if (!job.has_key()) return;
  const std::pair key(job.fairness_key ? KeyKind::fairness : KeyKind::serial, turn_key(job));
  std::erase(recent_keys_, key);
  recent_keys_.push_back(key);
  if (recent_keys_.size() > max_recent_keys) recent_keys_.pop_front();
}

/// Passes the keys that have nothing to start, or that have joined the line during this lap. The
/// latter makes a lap end although new keys keep arriving.
void LaneTurns::advance(Walk& walk) const {
  if (!walk.keys) return;
  const auto keys = *std::exchange(walk.keys, std::nullopt);
  const auto waits = std::ranges::find_if(keys, [&](const std::string& key) {
    const auto first = walk.first_jobs.find(key);
    return first != walk.first_jobs.end() && turn_of(first->second) <= *walk.lap_started;
  });
  walk.first_jobs.clear();
  if (walk.reached_end && (waits == keys.end() || walk.after.empty())) {
    walk.after.clear();
    walk.lap_started.reset();
  } else if (waits != keys.begin()) {
    walk.after = *std::prev(waits);
  }
}

Result<WaitingJobs> TurnFinder::choose(const JobLane& lane, LaneReads& reads, std::size_t wanted,
                                       Timestamp now) {
  if (wanted == 0) return WaitingJobs();
  open_.insert(lane);
  return lanes_[lane].choose(reads, wanted, now);
}

void TurnFinder::on_fetched(const std::vector<Task>& tasks) {
  if (open_.empty()) return;
  std::set<Uuid> ids;
  for (const auto& task : tasks)
    ids.insert(task.job.delivery_id.value());
  for (const auto& lane : std::exchange(open_, {}))
    lanes_[lane].on_fetched(ids);
}

}  // namespace postrider::store
