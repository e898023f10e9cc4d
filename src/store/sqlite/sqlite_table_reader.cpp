#include <charconv>
#include <utility>

#include <postrider/store/table_readers.hpp>

#include "store/sqlite/sqlite_connection.hpp"
#include "store/sqlite/sqlite_dialect.hpp"

namespace postrider {
namespace store::sqlite {
namespace {

class SqliteTableReader final : public TableReader {
 public:
  explicit SqliteTableReader(SqliteOptions options)
      : connection_(without_create(std::move(options)), Access::read_only) {}

  [[nodiscard]] SqlDialect dialect() const override { return SqlDialect::sqlite; }

  Result<SqlAnswer> select(const SqlCall& call, Deadline deadline) override {
    return connection_.read(deadline, [&] { return session_.run(call); });
  }

  [[nodiscard]] std::optional<ReadProgress> progress_of(const std::string& mark) const override {
    // One writer at a time: no row commits late.
    ReadProgress progress{0, [](std::int64_t, std::uint64_t) { return false; }};
    if (mark.empty()) return progress;
    const auto* end = mark.data() + mark.size();
    const auto [rest, error] = std::from_chars(mark.data(), end, progress.position);
    if (error != std::errc() || rest != end || progress.position < 0) return std::nullopt;
    return progress;
  }

 private:
  SqliteConnection connection_;
  QuerySession<SqliteDialect, SqliteConnection> session_{connection_};
};

}  // namespace
}  // namespace store::sqlite

std::unique_ptr<TableReader> make_sqlite_table_reader(SqliteOptions options) {
  return std::make_unique<store::sqlite::SqliteTableReader>(std::move(options));
}

}  // namespace postrider
