#pragma once
/// \file
/// Recognizes the records of the binary log that may stand for an insert into one table.
///
/// It decodes no rows, so new column types and unknown records cannot break it. The servers call a
/// record an event. Each begins with a header of 19 bytes, of which the fifth is its type:
///
///   table map = header, table id (6), flags (2), length (1), database, 0, length (1), table, 0, …
///   rows      = header, table id (6), …
///
/// Thread safety: one thread at a time.

#include <string>
#include <string_view>

namespace postrider::store::mariadb {

class BinlogFilter {
 public:
  BinlogFilter(std::string_view database, std::string_view table);

  /// Takes the next record, which may be any bytes. Many rows of one statement count once.
  [[nodiscard]] bool may_insert(std::string_view record);

 private:
  std::string table_;
  std::string mapped_names_;  ///< as a table map has them
  std::string table_id_;      ///< Empty unless the table is mapped, and no insert has followed.
};

}  // namespace postrider::store::mariadb
