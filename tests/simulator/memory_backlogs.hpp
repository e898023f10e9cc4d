#pragma once
/// \file
/// The subscribers' backlogs over the tables of the memory store. Each transaction is atomic.

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "simulator/world.hpp"
#include "stores/memory/memory_database.hpp"
#include "values/backlog_store.hpp"

namespace postrider::simulation {

struct BacklogTables {
  std::map<std::string, StoredSubscriber> subscribers;
  std::vector<Reservation> reservations;
};

class MemoryBacklogs final : public BacklogStore, BacklogTransaction {
 public:
  /// It is called before and after each transaction. The world may let others act, or fail it.
  using Interruption = std::function<Result<void>()>;

  MemoryBacklogs(Run& run, testing::Tables& tables, BacklogTables& backlogs, Interruption interrupt)
      : run_(run), tables_(tables), backlogs_(backlogs), interrupt_(std::move(interrupt)) {}

  Result<std::vector<BacklogPeek>> peek(const std::vector<std::string>& routes,
                                        Deadline deadline) override;
  Result<void> transact(Deadline deadline, const Work& work) override;

 private:
  Result<std::vector<BacklogFront>> lock_fronts(const std::vector<std::string>& routes,
                                                const WorkerId& worker,
                                                std::size_t window) override;
  Result<std::vector<BacklogFront>> lock_subscribers() override;
  Result<std::vector<Reservation>> lock_reservations(std::span<const Reservation> keys) override;
  Result<std::optional<BacklogFront>> read_jobs(const std::string& route,
                                                const std::vector<std::int64_t>& seqs) override;
  Result<void> write(const BacklogChanges& changes) override;
  Result<Events> read_events(const std::vector<std::int64_t>& seqs) override;

  [[nodiscard]] BacklogFront front_of(const std::string& route) const;
  [[nodiscard]] OwedJob job_of(const StoredSubscriber& subscriber, Seq seq) const;
  [[nodiscard]] bool any_row_of(const std::string& key,
                                const std::function<bool(const Delivery&)>& holds) const;
  void insert(const FirstJobRow& first);

  Run& run_;
  testing::Tables& tables_;
  BacklogTables& backlogs_;
  const Interruption interrupt_;
};

}  // namespace postrider::simulation
