#pragma once
#include <postrider/adoption.hpp>

#include "store/postgres/postgres_connection.hpp"

namespace postrider::store::postgres {

/// Checks the table and writes the script that adopts it. Changes nothing.
[[nodiscard]] Result<AdoptionReport> plan_adoption(PostgresConnection& connection,
                                                   const Adoption& adoption, Deadline deadline);

}  // namespace postrider::store::postgres
