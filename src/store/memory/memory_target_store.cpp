#include <algorithm>
#include <functional>
#include <utility>

#include <postrider/testing/memory_store.hpp>

#include "store/memory/memory_database.hpp"

namespace postrider::testing {
namespace {

void add_unless_over(TargetRecord record, Timestamp now, std::vector<TargetRecord>& records) {
  if (record.state == TargetState::throttled) {
    record.remaining = std::chrono::ceil<milliseconds>(record.since + record.remaining - now);
    if (record.remaining <= milliseconds(0)) return;
  }
  records.push_back(std::move(record));
}

class MemoryTargetStore final : public TargetStore {
 public:
  explicit MemoryTargetStore(std::shared_ptr<MemoryDatabase> database)
      : database_(std::move(database)) {}

  Result<std::vector<TargetRecord>> find(const std::string& destination,
                                         std::span<const std::string> targets,
                                         std::optional<Timestamp> now,
                                         Deadline /*deadline*/) override {
    const MutexLock lock(database_->mutex);
    const auto& rows = database_->tables.targets();
    std::vector<TargetRecord> records;
    for (const auto& target : targets) {
      const auto row = rows.find({destination, target});
      if (row != rows.end()) add_unless_over(row->second, database_->time_of(now), records);
    }
    return records;
  }

  Result<void> put(const TargetRecord& record, std::optional<Timestamp> now,
                   Deadline /*deadline*/) override {
    const MutexLock lock(database_->mutex);
    auto& row = database_->tables.targets()[{record.destination, record.target}];
    row = record;
    row.since = database_->time_of(now);
    return {};
  }

  Result<std::vector<TargetRecord>> list(std::size_t limit, std::optional<Timestamp> now,
                                         Deadline /*deadline*/) override {
    const MutexLock lock(database_->mutex);
    std::vector<TargetRecord> records;
    for (const auto& [key, row] : database_->tables.targets())
      add_unless_over(row, database_->time_of(now), records);
    std::ranges::stable_sort(records, std::greater(), &TargetRecord::since);
    records.resize(std::min(records.size(), limit));
    return records;
  }

  Result<bool> revive(const std::string& destination, const std::string& target,
                      const Operator& who, std::optional<Timestamp> now,
                      Deadline /*deadline*/) override {
    const MutexLock lock(database_->mutex);
    if (database_->tables.targets().erase({destination, target}) == 0) return false;
    database_->tables.audit().push_back({database_->time_of(now), "target_revive", target, who});
    return true;
  }

  Result<milliseconds> reserve(const std::string& destination, const std::string& target,
                               milliseconds length, std::optional<Timestamp> now,
                               Deadline /*deadline*/) override {
    const MutexLock lock(database_->mutex);
    const auto at = database_->time_of(now);
    auto& row = database_->tables.targets()[{destination, target}];
    const auto wait =
        std::max(std::chrono::ceil<milliseconds>(row.since + row.remaining - at), milliseconds(0));
    row = {destination, target, TargetState::throttled, "paced", "", "", wait + length, at};
    return wait;
  }

 private:
  std::shared_ptr<MemoryDatabase> database_;
};

}  // namespace

std::unique_ptr<TargetStore> make_memory_target_store(std::shared_ptr<MemoryDatabase> database) {
  return std::make_unique<MemoryTargetStore>(std::move(database));
}

}  // namespace postrider::testing
