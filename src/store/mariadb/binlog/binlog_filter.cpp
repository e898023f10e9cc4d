#include "store/mariadb/binlog/binlog_filter.hpp"

#include <cstddef>
#include <cstdint>

namespace postrider::store::mariadb {
namespace {

enum class RecordType : std::uint8_t {
  statement = 2,
  table_map = 19,
  insert_v1 = 23,
  insert = 30,
  compressed_transaction = 40,  // MySQL's
  compressed_statement = 165,   // This and the next two are MariaDB's.
  compressed_insert_v1 = 166,
  compressed_insert = 169,
};

constexpr std::size_t record_type_at = 4;
constexpr std::size_t table_id_at = 19;
constexpr std::size_t table_id_bytes = 6;
constexpr std::size_t mapped_names_at = 27;

std::string mapped_name(std::string_view name) {
  return std::string(1, static_cast<char>(name.size())).append(name).append(1, '\0');
}

}  // namespace

BinlogFilter::BinlogFilter(std::string_view database, std::string_view table)
    : table_(table), mapped_names_(mapped_name(database) + mapped_name(table)) {}

bool BinlogFilter::may_insert(std::string_view record) {
  if (record.size() < mapped_names_at) return false;
  const auto table_id = record.substr(table_id_at, table_id_bytes);
  switch (static_cast<RecordType>(record[record_type_at])) {
    case RecordType::table_map:
      if (record.substr(mapped_names_at).starts_with(mapped_names_)) table_id_ = table_id;
      return false;
    case RecordType::insert_v1:
    case RecordType::insert:
    case RecordType::compressed_insert_v1:
    case RecordType::compressed_insert:
      if (table_id != table_id_) return false;
      table_id_.clear();
      return true;
    case RecordType::statement:
      // The rows of an XA transaction were logged when it was prepared.
      return record.find(table_) != std::string_view::npos ||
             record.find("XA COMMIT") != std::string_view::npos;
    case RecordType::compressed_transaction:
    case RecordType::compressed_statement:
      return true;
  }
  return false;
}

}  // namespace postrider::store::mariadb
