#include <algorithm>
#include <utility>

#include <postrider/store/table_readers.hpp>

#include "store/mariadb/mariadb_connection.hpp"
#include "store/mariadb/mariadb_dialect.hpp"
#include "store/mariadb/mariadb_read_mark.hpp"

namespace postrider {
namespace store::mariadb {
namespace {

class MariadbTableReader final : public TableReader {
 public:
  explicit MariadbTableReader(MariadbOptions options) : connection_(std::move(options)) {}

  [[nodiscard]] SqlDialect dialect() const override { return SqlDialect::mariadb; }

  Result<SqlAnswer> select(const SqlCall& call, Deadline deadline) override {
    return connection_.read(deadline, [&] { return session_.run(call); });
  }

  [[nodiscard]] std::optional<ReadProgress> progress_of(const std::string& mark) const override {
    const auto decoded = decode_mark(ReadMark(mark));
    if (!decoded) return std::nullopt;
    const auto awaits = [missing = decoded->missing](std::int64_t seq, std::uint64_t /*xid*/) {
      const auto range = std::ranges::lower_bound(missing, seq, {}, &Missing::last);
      return range != missing.end() && range->first <= seq;
    };
    return ReadProgress{decoded->seq, awaits};
  }

 private:
  MariadbConnection connection_;
  QuerySession<MariadbDialect, MariadbConnection> session_{connection_};
};

}  // namespace
}  // namespace store::mariadb

std::unique_ptr<TableReader> make_mariadb_table_reader(MariadbOptions options) {
  return std::make_unique<store::mariadb::MariadbTableReader>(std::move(options));
}

}  // namespace postrider
