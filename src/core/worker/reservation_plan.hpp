#pragma once
/// \file
/// Decides which owed jobs a fetch reserves, which get a row instead, and how it divides its slots
/// between them and the jobs that have rows.
///
/// Invariant: for each key, at most one job is reserved, and only while the key has no open row and
/// no earlier owed event. A key gets new rows only while it has no reservation, and in order. So
/// the fetch of rows, which knows nothing of bits, never passes or joins one of these jobs.

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "values/reservations.hpp"

namespace postrider::core {

/// A job that has been reserved for this long gets its row from whoever sees it. Deadlines,
/// cancelling and the job reaper then apply as to any other job.
inline constexpr milliseconds max_reservation_age{1000};
/// A key with more waiting jobs gets rows, because each fetch would otherwise read them again.
inline constexpr std::size_t max_rowless_jobs_of_key = 16;

/// Returns how many of `slots` the rows of a queue get before its owed jobs, whose priority is 0.
/// `turn` rounds an equal division.
[[nodiscard]] std::size_t slots_for_rows(const BacklogPeek& queue, std::size_t slots,
                                         milliseconds ageing, std::size_t turn);
/// Returns when a row of the queue may be due, or nothing if it has none.
[[nodiscard]] std::optional<Timestamp> rows_due_at(const BacklogPeek& queue);

struct ReservationRequest {
  WorkerId worker;
  std::map<std::string, std::size_t> slots;  ///< by queue
  std::size_t limit = 0;
  std::size_t max_bytes = 0;    ///< as in `TakeRequest`
  std::size_t window = 0;       ///< how many jobs of each subscriber were asked for
  bool is_last_window = false;  ///< No larger one can follow.
  std::size_t turn = 0;         ///< It chooses the subscriber that is served first.
};

struct ReservationPlan {
  BacklogChanges changes;
  /// The reserved jobs, as the rows that they would get.
  std::vector<FirstJobRow> started;
  /// Their jobs are to get rows, because they are old or hold up a whole window.
  std::vector<Reservation> overdue;
  std::size_t window_used = 0;       ///< the place of the last job that was reserved or got a row
  bool needs_larger_window = false;  ///< Slots stay free, and later jobs may be able to start.
  bool more = false;                 ///< Another fetch would get more done.
  bool has_successors = false;       ///< A job waits for a reserved one.
};

/// Requires: the subscribers of `fronts` are locked.
[[nodiscard]] ReservationPlan plan_reservations(std::span<const BacklogFront> fronts,
                                                const ReservationRequest& request);

/// Returns the task of a reserved job.
[[nodiscard]] Task task_of(const StoredSubscriber& subscriber, const FirstJobRow& row);

}  // namespace postrider::core
