#include "features/replay/statements.hpp"

#include <array>
#include <utility>

#include "features_sql.hpp"
#include "store/common/dialect_texts.hpp"

namespace postrider::replay {
namespace {

constexpr std::string_view selected_events =
    "e.seq > :after AND e.seq <= :last AND e.created_at >= :since AND e.created_at <= :until "
    "AND (:type = '' OR e.type = :type) AND (:aggregate_id = '' OR "
    "(e.aggregate_type = :aggregate_type AND e.aggregate_id = :aggregate_id))";

constexpr std::array placeholders{
    store::Placeholder{"{selected}", selected_events, selected_events, selected_events},
    store::Placeholder{
        "{event_bytes}",
        "coalesce(length(CAST(e.payload AS BLOB)), length(e.payload_bytes), 0) + "
        "coalesce(length(CAST(e.headers AS BLOB)), 0)",
        "CAST(coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0) AS bigint) + "
        "coalesce(octet_length(e.headers), 0)",
        "coalesce(length(e.payload), length(e.payload_bytes), 0) + "
        "coalesce(length(e.headers), 0)"},
};

}  // namespace

SqlCall statement(SqlDialect dialect, std::string_view name, std::vector<SqlParameter> parameters,
                  std::vector<SqlType> columns) {
  static const store::DialectTexts texts(sql::features::statements, placeholders);
  return texts.call(name, dialect, std::move(parameters), std::move(columns));
}

}  // namespace postrider::replay
