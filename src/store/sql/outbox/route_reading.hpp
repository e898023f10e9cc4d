#pragma once
/// \file
/// Reads the routes that apps have stored.

#include <string>

#include "store/sql/connection.hpp"

namespace postrider::store {

/// Implements `Store::stored_routes` for every SQL database. It needs no transaction.
Result<std::string> stored_routes_of(Connection& connection, Deadline deadline);

}  // namespace postrider::store
