#include <algorithm>
#include <utility>

#include <postrider/store/table_readers.hpp>

#include "store/postgres/postgres_read_mark.hpp"
#include "store/postgres/postgres_sql_call.hpp"

namespace postrider {
namespace store::postgres {
namespace {

class PostgresTableReader final : public TableReader {
 public:
  explicit PostgresTableReader(PostgresOptions options)
      : connection_(std::move(options), Use::people) {}

  [[nodiscard]] SqlDialect dialect() const override { return SqlDialect::postgres; }

  Result<SqlAnswer> select(const SqlCall& call, Deadline deadline) override {
    return run_sql_call(call, [&](const Call& numbered) -> Result<Rows> {
      const auto rows = connection_.read({&numbered, 1}, deadline);
      if (!rows) return rows.error();
      return rows->front();
    });
  }

  [[nodiscard]] std::optional<ReadProgress> progress_of(const std::string& mark) const override {
    const auto decoded = decode_mark(ReadMark(mark));
    if (!decoded) return std::nullopt;
    const auto awaits = [read = *decoded](std::int64_t seq, std::uint64_t xid) {
      const auto range = std::ranges::lower_bound(read.in_flight, xid, {}, &XidRange::last);
      return range != read.in_flight.end() && range->first <= xid &&
             seq > std::max(read.floor, range->floor);
    };
    return ReadProgress{decoded->seq, awaits};
  }

 private:
  PostgresConnection connection_;
};

}  // namespace
}  // namespace store::postgres

std::unique_ptr<TableReader> make_postgres_table_reader(PostgresOptions options) {
  return std::make_unique<store::postgres::PostgresTableReader>(std::move(options));
}

}  // namespace postrider
