#include "values/backlog_store.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/try.hpp"
#include "values/owed_deliveries.hpp"

namespace postrider {

void sort_by_keys(std::vector<Reservation>& reservations) {
  const auto key = [](const Reservation& each) {
    return std::tie(each.route, each.first_seq, each.bits);
  };
  std::ranges::sort(reservations, {}, key);
  const auto repeated = std::ranges::unique(reservations, {}, key);
  reservations.erase(repeated.begin(), repeated.end());
}

Result<void> give_rows(BacklogTransaction& transaction, std::vector<Reservation> keys,
                       const std::function<bool(const Reservation&, std::int64_t)>& wanted) {
  if (keys.empty()) return {};
  sort_by_keys(keys);
  BacklogChanges changes;
  changes.shrunk = POSTRIDER_TRY(transaction.lock_reservations(keys));
  std::map<std::string, std::map<std::int64_t, const Reservation*>> chosen;
  for (auto& reservation : changes.shrunk) {
    for (const auto seq : reservation.open_seqs()) {
      if (wanted && !wanted(reservation, seq)) continue;
      reservation.open_bits &= ~owed_bit_of(seq);
      chosen[reservation.route][seq] = &reservation;
    }
  }
  if (chosen.empty()) return {};
  for (const auto& [route, reservations] : chosen) {
    std::vector<std::int64_t> seqs;
    seqs.reserve(reservations.size());
    for (const auto& each : reservations)
      seqs.push_back(each.first);
    const auto owed = POSTRIDER_TRY(transaction.read_jobs(route, seqs));
    if (!owed) continue;  // Its table was emptied by hand. The events stay owed.
    for (const auto& job : owed->jobs) {
      const auto& of = *reservations.at(job.seq);
      if (job.is_obsolete()) {
        changes.obsolete.push_back({route, job.seq});
      } else {
        changes.rows.push_back(running_row_of(owed->subscriber, job, of.worker, of.reserved_at));
      }
    }
  }
  return transaction.write(changes);
}

}  // namespace postrider
