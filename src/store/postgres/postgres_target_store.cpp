#include <utility>

#include <postrider/store/postgres.hpp>

#include "store/postgres/postgres_connection.hpp"
#include "store/postgres/postgres_rows.hpp"

namespace postrider {
namespace store::postgres {
namespace {

TargetRecord read_target(const Rows& rows, int row) {
  TargetRecord record;
  record.destination = rows.text(row, 0);
  record.target = rows.text(row, 1);
  record.state = parse_target_state(rows.text(row, 2)).value_or(TargetState::dead);
  record.reason = rows.text(row, 3);
  record.event_id = rows.text(row, 4);
  record.moved_to = rows.text(row, 5);
  if (const auto end = rows.time_if(row, 6)) record.remaining = until(*end, rows.time(row, 8));
  record.since = rows.time(row, 7);
  return record;
}

class PostgresTargetStore final : public TargetStore {
 public:
  explicit PostgresTargetStore(PostgresOptions options)
      : connection_(std::move(options), Use::relay) {}

  Result<std::vector<TargetRecord>> find(const std::string& destination,
                                         std::span<const std::string> targets,
                                         std::optional<Timestamp> now, Deadline deadline) override {
    Call call{"targets_find"};
    call.parameters.time_if(now).text(destination).texts(targets);
    return read(call, deadline);
  }

  Result<void> put(const TargetRecord& record, std::optional<Timestamp> now,
                   Deadline deadline) override {
    Call call{"targets_put"};
    auto& parameters = call.parameters;
    parameters.time_if(now).text(record.destination).text(record.target);
    parameters.text(to_string(record.state)).text(record.reason).text(record.event_id);
    parameters.text(record.moved_to);
    if (record.state == TargetState::throttled) {
      parameters.integer(record.remaining.count());
    } else {
      parameters.null();
    }
    if (auto written = connection_.write({&call, 1}, deadline); !written) return written.error();
    return {};
  }

  Result<std::vector<TargetRecord>> list(std::size_t limit, std::optional<Timestamp> now,
                                         Deadline deadline) override {
    Call call{"targets_list"};
    call.parameters.time_if(now).integer(static_cast<std::int64_t>(limit));
    return read(call, deadline);
  }

  Result<bool> revive(const std::string& destination, const std::string& target,
                      const Operator& who, std::optional<Timestamp> now,
                      Deadline deadline) override {
    Call erase{"targets_delete"};
    erase.parameters.text(destination).text(target);
    Call audit{"audit_insert"};
    audit.parameters.time_if(now).text(who.name).text("target_revive").text(target);
    audit.parameters.text(who.reason).text(destination);

    if (auto begun = connection_.begin(deadline); !begun) return begun.error();
    const auto erased = connection_.run({&erase, 1}, deadline);
    if (!erased) return erased.error();
    const bool found = !erased->front().empty();
    if (found) {
      if (auto written = connection_.run({&audit, 1}, deadline); !written) return written.error();
    }
    if (auto committed = connection_.commit(deadline); !committed) return committed.error();
    return found;
  }

  Result<milliseconds> reserve(const std::string& destination, const std::string& target,
                               milliseconds length, std::optional<Timestamp> now,
                               Deadline deadline) override {
    Call call{"targets_reserve"};
    call.parameters.time_if(now).text(destination).text(target).integer(length.count());
    const auto written = connection_.write({&call, 1}, deadline);
    if (!written) return written.error();
    const auto& row = written->front();
    return until(row.time(0, 0) - length, row.time(0, 1));
  }

 private:
  Result<std::vector<TargetRecord>> read(const Call& call, Deadline deadline) {
    const auto results = connection_.read({&call, 1}, deadline);
    if (!results) return results.error();
    std::vector<TargetRecord> records;
    for (int row = 0; row < results->front().size(); ++row)
      records.push_back(read_target(results->front(), row));
    return records;
  }

  PostgresConnection connection_;
};

}  // namespace
}  // namespace store::postgres

std::unique_ptr<TargetStore> make_postgres_target_store(PostgresOptions options) {
  return std::make_unique<store::postgres::PostgresTargetStore>(std::move(options));
}

}  // namespace postrider
