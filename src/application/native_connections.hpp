#pragma once
/// \file
/// Connections of the databases' C libraries, for handlers.

#include <memory>
#include <postrider/app/driver.hpp>
#include <string>

namespace postrider::app_parts {

/// Returns what `AppConnector::connect` gets. For PostgreSQL it adds Postrider's defaults, so that
/// a handler's connection verifies the server and notices a dead one as the others do.
[[nodiscard]] std::string address_for(SqlDialect dialect, const std::string& url);

/// Throws an `Exception` if it cannot connect.
[[nodiscard]] std::unique_ptr<AppConnection> connect_natively(SqlDialect dialect,
                                                              const std::string& address,
                                                              const SchemaNames& names);

}  // namespace postrider::app_parts
