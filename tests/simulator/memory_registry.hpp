#pragma once
/// \file
/// The registry of routes over the tables of the memory store. Each call is atomic.

#include <functional>
#include <string>
#include <vector>

#include "engine/route_registry_store.hpp"
#include "simulator/world.hpp"
#include "stores/memory/memory_database.hpp"

namespace postrider::simulation {

class MemoryRegistry final : public engine::RouteRegistryStore, engine::RegistryTransaction {
 public:
  /// It is called before and after each call. The world may let others act, or fail the call.
  using Interruption = std::function<Result<void>()>;

  MemoryRegistry(Run& run, testing::Tables& tables, std::size_t page_size, Interruption interrupt)
      : run_(run), tables_(tables), page_size_(page_size), interrupt_(std::move(interrupt)) {}

  Result<RouteRegistry> read(Deadline deadline) override;
  Result<void> change(const Work& work, Deadline deadline) override;
  Result<void> announce(const std::vector<RouteHolder>& holders, Deadline deadline) override;
  Result<bool> renew(const std::string& process, milliseconds term, Deadline deadline) override;
  Result<void> end(const std::string& process, Deadline deadline) override;

  /// Every page that would take work from a route of this lineage fails. Zero means none.
  void fail_transfers_of(char lineage) { failing_lineage_ = lineage; }
  [[nodiscard]] char failing_lineage() const { return failing_lineage_; }

  /// Stands for the workers' fetches, which end by giving each owed event of a subscriber a row.
  void fetch_backlogs();

  /// Reads the registry without an interruption.
  [[nodiscard]] RouteRegistry snapshot() const;
  /// Returns what `Store::stored_routes` would.
  [[nodiscard]] std::string stored_routes() const;
  [[nodiscard]] bool has_transfers() const { return !rows_.transfers.empty(); }
  [[nodiscard]] bool shows_running(const std::string& process) const;
  [[nodiscard]] int transactions() const { return transactions_; }

 private:
  Result<core::TransferPage> read_page(const Transfer& transfer) override;
  Result<void> apply(const core::TransferStep& step, RouteRegistry& registry) override;
  Result<void> record(const core::RouteChange& change) override;
  Result<void> revoke_lease(const std::string& route) override;
  Result<void> fence_readers() override;
  Result<void> alert_readers() override;

  Result<void> store(const RouteRegistry& registry);
  [[nodiscard]] bool waits_for(const Transfer& transfer, Seq seq) const;
  void list_owed(RouteRegistry& registry) const;
  void move_delivery(Seq seq, const core::TransferStep& step, const std::string& to);
  void make_job(Seq seq, const Route& route);

  Run& run_;
  testing::Tables& tables_;
  const std::size_t page_size_;
  const Interruption interrupt_;
  IdGenerator ids_{run_.clock, run_.random};
  RouteRegistry rows_;  ///< It has only what has come through the stored formats.
  std::vector<std::function<void()>> undo_;  ///< It takes back changes of deliveries.
  std::string routing_ = encode_stored_routes(
      {}, true);  ///< A change of this part of the stored routes fences the readers.
  int transactions_ = 0;
  char failing_lineage_ = 0;
};

}  // namespace postrider::simulation
