#include "runtime/adoption/row_event.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/digest.hpp"
#include "store/adoption/row_sql.hpp"
#include "store/common/headers_codec.hpp"

namespace postrider::adoption {
namespace {

struct RowContent {
  std::string key;
  std::string id;
  std::string created_at;
  std::string type;
  std::string payload;
  std::string aggregate_type;
  std::string aggregate_id;
  std::string content_type;
  std::string headers;
  std::string problem;
};
constexpr std::size_t row_content_columns = 10;

RowContent content_in(SqlRow row) {
  const auto take = [&](std::size_t at) {
    auto* text = std::get_if<std::string>(&row[at]);
    return text == nullptr ? std::string() : std::move(*text);
  };
  return {take(0), take(1), take(2), take(3), take(4), take(5), take(6), take(7), take(8), take(9)};
}

Result<Uuid> uuid_in(std::string text) {
  if (text.size() == 32) {
    for (const std::size_t at : {8U, 13U, 18U, 23U})
      text.insert(at, 1, '-');
  }
  return Uuid::parse(text);
}

}  // namespace

EventId derived_id(const AdoptedTable& table, const RowEvent& row) {
  const auto hash = sha256({table.store(), table.name(), "\n", row.key, "\n", row.created_at, "\n",
                            row.event.type, "\n", row.event.payload});
  std::array<std::uint8_t, 16> bytes{};
  std::copy_n(hash.begin(), bytes.size(), bytes.begin());
  bytes[6] = static_cast<std::uint8_t>((bytes[6] & 0x0fU) | 0x80U);
  bytes[8] = static_cast<std::uint8_t>((bytes[8] & 0x3fU) | 0x80U);
  return EventId(Uuid(bytes));
}

std::string event_columns(const AdoptedTable& table, bool may_be_oversized) {
  const RowSql row(table);
  const auto fits = may_be_oversized ? fmt::format("{} <= {}", row.content_size(true),
                                                   EventLimits::most_payload_bytes)
                                     : "1 = 1";
  const auto content = [&](const std::string& text) {
    return fmt::format("CASE WHEN {} THEN {} END", fits, text);
  };
  const auto is_indirect = row.payload_is_large_object();
  // A name that is cut here is still too long to be valid.
  const auto name = [](const std::string& text) {
    return fmt::format("substr({}, 1, 4096)", text);
  };
  auto origin = row.creation_time();
  if (table.has("version")) {
    const auto version = table.column("version")->kind == ColumnKind::time
                             ? row.seconds("version")
                             : row.printable("version");
    origin = table.dialect() == SqlDialect::sqlite
                 ? fmt::format("coalesce({}, '') || '/' || coalesce({}, '')", origin, version)
                 : fmt::format("concat_ws('/', {}, {})", origin, version);
  }
  const std::array<std::string, row_content_columns> columns{
      row.printable("key"),
      name(row.printable("id")),
      origin,
      name(row.text("type")),
      content(row.text("payload")),
      name(row.text("aggregate_type")),
      name(row.printable("aggregate_id")),
      name(row.text("content_type")),
      content(row.headers()),
      fmt::format("CASE WHEN NOT ({}) THEN 'oversized'{} END", fits,
                  is_indirect.empty() ? "" : " WHEN " + is_indirect + " THEN 'large object'")};
  return fmt::format("{}", fmt::join(columns, ", "));
}

std::vector<SqlType> event_column_types() {
  return std::vector(row_content_columns, SqlType::text);
}

Result<RowEvent> event_of_row(const AdoptedTable& table, SqlRow columns) {
  auto row = content_in(std::move(columns));
  if (row.problem == "oversized")
    return adoption_refused("the row is larger than 64 MiB. Make it smaller.");
  if (!row.problem.empty()) return adoption_refused("the " + large_object_problem(table));
  RowEvent read{{}, std::move(row.key), std::move(row.created_at)};
  auto& event = read.event;
  event.type = std::move(row.type);
  event.payload = std::move(row.payload);
  event.content_type = row.content_type.empty() ? table.default_content_type() : row.content_type;
  if (!row.aggregate_id.empty()) {
    event.aggregate =
        Aggregate{row.aggregate_type.empty() ? short_table_name(table.name()) : row.aggregate_type,
                  row.aggregate_id};
  }
  // PHP encodes an empty map as [].
  if (!row.headers.empty() && row.headers != "null" && row.headers != "[]") {
    auto headers = store::decode_headers(row.headers);
    if (!headers) return headers.error();
    event.headers = std::move(headers).value();
  }
  EventLimits limits;
  limits.payload_bytes = EventLimits::most_payload_bytes;
  if (auto valid = check(event, limits); !valid) return valid.error();
  const auto own = uuid_in(std::move(row.id));
  read.has_own_id = own && !table.has("version");
  event.id = read.has_own_id ? EventId(*own) : derived_id(table, read);
  return read;
}

std::string large_object_problem(const AdoptedTable& table) {
  return fmt::format(
      "payload is the number of a large object. To send its content, adopt the table with --map "
      "payload=lob:{}.",
      table.column("payload")->name);
}

}  // namespace postrider::adoption
