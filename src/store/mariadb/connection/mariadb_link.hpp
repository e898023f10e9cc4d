#pragma once
/// \file
/// A physical connection to MariaDB or MySQL, and the state of its session.

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "store/common/pool/link.hpp"

struct st_mysql;

namespace postrider::store::mariadb {

struct MariadbLink final : Link {
  MariadbLink();
  ~MariadbLink() override;

  [[nodiscard]] int socket() const override;
  [[nodiscard]] bool is_closed_by_server() override;

  st_mysql* const handle;
  bool mysql = false;
  std::int64_t max_packet_bytes = 0;      ///< 0 until the server has been asked
  std::optional<std::uint64_t> borrower;  ///< whose settings the session has
  std::string limits;                     ///< the SET statement that the session has run last
};

/// Each returns names and values. Unlike SELECT, SHOW accepts the names that a server lacks.
inline constexpr std::array<const char*, 4> server_fact_queries = {
    "SHOW GLOBAL VARIABLES WHERE variable_name IN ('hostname', 'port', 'server_id', 'server_uuid',"
    " 'server_uid', 'datadir', 'read_only', 'innodb_read_only', 'max_connections',"
    " 'group_replication_group_name')",
    "SHOW GLOBAL STATUS WHERE variable_name IN ('Threads_connected', 'wsrep_cluster_state_uuid')",
    "SELECT 'max_user_connections', @@max_user_connections",
    "SELECT 'user_connections', count(*) FROM information_schema.processlist"
    " WHERE @@max_user_connections > 0 AND user = substring_index(user(), '@', 1)"};

[[nodiscard]] ServerFacts server_facts_from(std::map<std::string, std::string> values);

}  // namespace postrider::store::mariadb
