// C++ gives each error of clients/database_errors.toml the meaning that the other clients give it.

#include <map>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <toml++/toml.h>

#include <postrider/libpq.hpp>

#include "application/handler_connections.hpp"
#include "store/mariadb/connection/mariadb_errors.hpp"

namespace postrider::testing {
namespace {

std::vector<Error> errors_of(const toml::table& group) {
  std::vector<Error> errors;
  if (const auto* const states = group["postgres"].as_table()) {
    for (const auto& [state, meaning] : *states)
      errors.push_back(postgres_error(state.str(), "", "", "a write"));
  }
  if (const auto* const numbers = group["mysql"].as_table()) {
    for (const auto& [number, meaning] : *numbers) {
      const auto native = static_cast<unsigned>(std::stoul(std::string(number.str())));
      errors.push_back(store::mariadb::mariadb_error(native, "", "a write"));
    }
  }
  return errors;
}

TEST(DatabaseErrors, Each_error_of_the_clients_table_means_the_same_in_cpp) {
  using enum ErrorCode;
  // C++ does not tell the groups without codes apart, but must not take them for an outage.
  const std::map<std::string, std::set<ErrorCode>> codes_by_group{
      {"missing_object", {schema_mismatch}},
      {"denied_on_postgres", {permission_denied}},
      {"denied_on_mysql", {permission_denied}},
      {"conflict", {conflict, busy}},
      {"lock_timeout", {busy}},
      {"outage", {unavailable, primary_not_writable, storage_failed}},
      {"duplicate_key", {already_exists}},
      {"lost_guard", {}},
      {"failed_transaction", {}},
      {"outside_transaction", {}},
      {"inside_transaction", {}},
      {"unpreparable", {}}};

  const auto table = toml::parse_file(DATABASE_ERRORS_FILE);
  for (const auto& [key, group] : table) {
    const std::string name(key.str());
    ASSERT_TRUE(codes_by_group.contains(name)) << "Say here what " << name << " means in C++.";
    const auto& codes = codes_by_group.at(name);
    const auto errors = errors_of(*group.as_table());
    EXPECT_FALSE(errors.empty()) << name;
    for (const auto& error : errors) {
      SCOPED_TRACE(name + " " + error.native_code);
      EXPECT_TRUE(codes.empty() || codes.contains(error.code)) << to_string(error.code);
      EXPECT_EQ(app_parts::is_database_outage(error), name == "outage");
    }
  }
}

}  // namespace
}  // namespace postrider::testing
