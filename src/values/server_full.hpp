#pragma once
/// \file
/// Recognizes a database that is up, but has no connection left for this user.

#include <string>

#include <postrider/result.hpp>

namespace postrider {

[[nodiscard]] inline bool is_server_full(const Error& error) {
  const auto& code = error.native_code;
  if (error.origin == "postgres") {
    // PgBouncer gives all of its errors the same state.
    return code == "53300" ||
           (code == "08P01" && error.message.find("no more connections") != std::string::npos);
  }
  return error.origin == "mariadb" && (code == "1040" || code == "1203" || code == "1226");
}

}  // namespace postrider
