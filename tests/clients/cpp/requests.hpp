#pragma once
#include "clients/cpp/connections.hpp"

namespace actor {

/// Answers the requests of contract_test.py on standard input, until that ends.
void serve_requests(Connection& connection);

}  // namespace actor
