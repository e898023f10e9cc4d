#pragma once
/// \file
/// Recognizes a database that is up, but has no connection left for this user.

#include <postrider/result.hpp>

namespace postrider {

[[nodiscard]] inline bool is_server_full(const Error& error) {
  const auto& code = error.native_code;
  if (error.origin == "postgres") return code == "53300";
  return error.origin == "mariadb" && (code == "1040" || code == "1203" || code == "1226");
}

}  // namespace postrider
