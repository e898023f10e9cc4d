#include "core/worker/reservation_plan.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <unordered_map>
#include <utility>

#include "values/owed_deliveries.hpp"

namespace postrider::core {
namespace {

/// Sorts the jobs of one front into those that may start, that get a row, and that wait.
class FrontSorter {
 public:
  /// With `is_crowded`, every job that waits for another gets out of the way of later ones.
  FrontSorter(const BacklogFront& front, bool is_crowded) : front_(front), is_crowded_(is_crowded) {
    for (const auto& reservation : front.reservations) {
      for (const auto hash : reservation.open_key_hashes())
        keys_[hash].state = State::taken;
    }
    hashes_.reserve(front.jobs.size());
    for (const auto& job : front.jobs) {
      hashes_.push_back(hash_of_key(serial_key_of(front.subscriber, job.aggregate)));
      if (hashes_.back() != 0) ++keys_[hashes_.back()].jobs;
    }
  }

  /// Returns the places of the jobs that may start.
  std::vector<std::size_t> sort(ReservationPlan& plan) {
    std::vector<std::size_t> ready;
    for (std::size_t place = 0; place < front_.jobs.size(); ++place) {
      const auto& job = front_.jobs[place];
      Key none;
      auto& key = hashes_[place] != 0 ? keys_[hashes_[place]] : none;
      if (job.is_obsolete()) {
        plan.changes.obsolete.push_back({front_.subscriber.route, job.seq});
      } else if (key.state == State::taken) {
        plan.has_successors = true;
      } else if (key.state == State::has_rows || needs_row(job, key)) {
        key.state = State::has_rows;
        plan.changes.rows.push_back(pending_row_of(front_.subscriber, job, front_.now));
        plan.window_used = std::max(plan.window_used, place + 1);
      } else {
        key.state = State::taken;
        ready.push_back(place);
      }
    }
    return ready;
  }

  [[nodiscard]] std::uint32_t hash_at(std::size_t place) const { return hashes_[place]; }

 private:
  enum class State : std::uint8_t { free, taken, has_rows };
  struct Key {
    State state = State::free;
    std::size_t jobs = 0;
  };

  // The database compares whole keys, so it cannot tell whether one that is cut has a row.
  [[nodiscard]] bool needs_row(const OwedJob& job, const Key& key) const {
    return front_.is_limited || job.key_has_row || job.available_at > front_.now ||
           key.jobs > (is_crowded_ ? 1 : max_rowless_jobs_of_key) ||
           (front_.subscriber.is_ordered && has_long_key(job.aggregate));
  }

  const BacklogFront& front_;
  const bool is_crowded_;
  std::unordered_map<std::uint32_t, Key> keys_;
  std::vector<std::uint32_t> hashes_;
};

class ReservationPlanner {
 public:
  ReservationPlanner(std::span<const BacklogFront> fronts, const ReservationRequest& request)
      : fronts_(fronts), request_(request), slots_(request.slots) {}

  /// `crowded` has a flag for each front.
  ReservationPlan run(const std::vector<bool>& crowded) {
    lines_.reserve(fronts_.size());
    for (std::size_t i = 0; i < fronts_.size(); ++i) {
      auto& line = lines_.emplace_back(fronts_[i], crowded[i]);
      line.ready = line.sorter.sort(plan_);
      for (const auto& each : line.front.reservations) {
        if (crowded[i] ||
            std::chrono::abs(line.front.now - each.reserved_at) >= max_reservation_age)
          plan_.overdue.push_back(each);
      }
    }
    for (std::size_t turn = request_.turn, idle = 0; idle < lines_.size(); ++turn)
      idle = reserve_next(lines_[turn % lines_.size()]) ? 0 : idle + 1;
    plan_.more = !plan_.overdue.empty();
    for (auto& line : lines_) {
      std::ranges::move(line.added, std::back_inserter(plan_.changes.added));
      plan_.more |= line.taken < line.ready.size() || goes_on(line);
    }
    return std::move(plan_);
  }

  /// Tells for each front whether it leaves slots free that jobs behind it could use.
  [[nodiscard]] std::vector<bool> starved() const {
    std::vector<bool> flags;
    flags.reserve(lines_.size());
    for (const auto& line : lines_)
      flags.push_back(goes_on(line) && has_room(line));
    return flags;
  }

 private:
  struct Line {
    Line(const BacklogFront& of, bool is_crowded) : front(of), sorter(of, is_crowded) {}

    const BacklogFront& front;
    FrontSorter sorter;
    std::vector<std::size_t> ready;
    std::size_t taken = 0;
    std::vector<Reservation> added;
  };

  [[nodiscard]] bool goes_on(const Line& line) const {
    return line.front.jobs.size() >= request_.window;
  }

  [[nodiscard]] bool has_room(const Line& line) const {
    const auto slots = slots_.find(line.front.subscriber.queue);
    return slots != slots_.end() && slots->second > 0 && plan_.started.size() < request_.limit &&
           (request_.max_bytes == 0 || bytes_ < request_.max_bytes);
  }

  bool reserve_next(Line& line) {
    if (line.taken == line.ready.size() || !has_room(line)) return false;
    const auto& [subscriber, is_limited, jobs, reservations, now] = line.front;
    const auto place = line.ready[line.taken++];
    const auto& job = jobs[place];
    --slots_[subscriber.queue];
    bytes_ += job.bytes;
    if (line.added.empty() || line.added.back().first_seq != owed_row_of(job.seq))
      line.added.push_back(
          {subscriber.route, owed_row_of(job.seq), 0, 0, request_.worker, {}, now});
    auto& reservation = line.added.back();
    reservation.open_bits = reservation.bits |= owed_bit_of(job.seq);
    reservation.key_hashes.push_back(line.sorter.hash_at(place));
    plan_.started.push_back(running_row_of(subscriber, job, request_.worker, now));
    plan_.window_used = std::max(plan_.window_used, place + 1);
    return true;
  }

  const std::span<const BacklogFront> fronts_;
  const ReservationRequest& request_;
  std::map<std::string, std::size_t> slots_;
  std::size_t bytes_ = 0;
  std::vector<Line> lines_;
  ReservationPlan plan_;
};

}  // namespace

std::size_t slots_for_rows(const BacklogPeek& queue, std::size_t slots, milliseconds ageing,
                           std::size_t turn) {
  const auto is_due = [&](std::optional<Timestamp> at) { return at && *at <= queue.now; };
  if (is_due(queue.urgent_at)) return slots;
  const auto& late = queue.less_urgent;
  const bool has_aged =
      late && ageing.count() > 0 && is_due(late->available_at + late->priority * ageing);
  return is_due(queue.normal_at) || has_aged ? (slots + turn % 2) / 2 : 0;
}

// A delayed job can hide the due ones of another priority.
std::optional<Timestamp> rows_due_at(const BacklogPeek& queue) {
  return queue.urgent_at || queue.less_urgent ? queue.now : queue.normal_at;
}

ReservationPlan plan_reservations(std::span<const BacklogFront> fronts,
                                  const ReservationRequest& request) {
  ReservationPlanner planner(fronts, request);
  auto plan = planner.run(std::vector<bool>(fronts.size()));
  const auto starved = planner.starved();
  if (!std::ranges::contains(starved, true)) return plan;
  if (request.is_last_window) return ReservationPlanner(fronts, request).run(starved);
  plan.needs_larger_window = true;
  return plan;
}

Task task_of(const StoredSubscriber& subscriber, const FirstJobRow& row) {
  Task task;
  auto& job = task.job;
  job.delivery_id = row.id;
  job.event_seq = Seq(row.seq);
  job.route = subscriber.route;
  job.job = subscriber.job;
  job.queue = subscriber.queue;
  job.retry_delays = subscriber.retry_delays;
  job.timeout = task.until_timeout = subscriber.timeout;
  job.timeout_limit = subscriber.timeout_limit;
  job.on_worker_death = subscriber.on_worker_death;
  job.max_deaths = subscriber.max_deaths;
  job.serial = !row.serial_key.empty();
  task.dispatch_id = row.dispatch_id;
  return task;
}

}  // namespace postrider::core
