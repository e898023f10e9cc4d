#include "tables/other_tables.hpp"

#include "store/sql/connection.hpp"
#include "store/sql/other_set.hpp"

namespace postrider {

std::string statement_on_set(SqlDialect dialect, std::string_view name,
                             const std::optional<std::string>& qualifier) {
  static const auto& shared = *new store::DialectTexts(store::shared_statements());
  const auto text = shared.at(name, dialect);
  return qualifier ? store::on_other_set(text, *qualifier) : std::string(text);
}

}  // namespace postrider
