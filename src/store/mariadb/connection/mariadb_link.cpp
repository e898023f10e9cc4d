#include "store/mariadb/connection/mariadb_link.hpp"

#include <fmt/format.h>
#include <mysql.h>
#include <poll.h>

#include <cstdlib>
#include <mutex>

#include "base/system.hpp"

namespace postrider::store::mariadb {
namespace {

MYSQL* new_handle() {
  // The first call initializes the library, which is not safe from two threads.
  static std::once_flag once;
  std::call_once(once, [] { mysql_server_init(0, nullptr, nullptr); });
  return mysql_init(nullptr);
}

}  // namespace

MariadbLink::MariadbLink() : handle(new_handle()) {}

MariadbLink::~MariadbLink() {
  mysql_close(handle);
}

int MariadbLink::socket() const {
  return mysql_get_socket(handle);
}

/// Between two calls the server has nothing to say but that it leaves; under TLS there may be
/// records of the protocol itself.
bool MariadbLink::is_closed_by_server() {
  pollfd ended{socket(), os::peer_closed_events(), 0};
  if (mysql_get_ssl_cipher(handle) == nullptr) ended.events |= POLLIN;
  return ended.fd < 0 || ::poll(&ended, 1, 0) > 0;
}

Peers peers_from(std::map<std::string, std::string> values) {
  const bool group = values["group_replication_single_primary_mode"] == "OFF";
  // Percona's cluster may have wsrep_on only for sessions.
  return {values["wsrep_on"] == "ON" || values["pxc_strict_mode"] == "ENFORCING", group,
          group && values["group_replication_enforce_update_everywhere_checks"] == "ON"};
}

ServerFacts server_facts_from(std::map<std::string, std::string> values) {
  const auto number = [&](const char* name) {
    return std::strtoll(values[name].c_str(), nullptr, 10);
  };
  const auto is_on = [&](const char* name) {
    return !values[name].empty() && values[name] != "OFF";
  };
  ServerFacts facts;
  facts.name =
      fmt::format("{}:{} ({}{})", values["hostname"], values["port"], values["server_uuid"],
                  values["server_uuid"].empty() ? "server_id " + values["server_id"] : "");
  facts.node = facts.name + values["server_uid"] + values["datadir"];
  facts.cluster = values["wsrep_cluster_state_uuid"] + values["group_replication_group_name"];
  if (facts.cluster.find_first_not_of("0-") == std::string::npos) facts.cluster.clear();
  const bool is_out_of_service =
      is_on("wsrep_on") &&
      (values["wsrep_ready"] == "OFF" || values["wsrep_reject_queries"].starts_with("ALL"));
  facts.is_replica = is_on("read_only") || is_on("innodb_read_only") || is_out_of_service;
  facts.connections = number("Threads_connected");
  facts.max_connections = number("max_connections");
  const auto of_user = number("user_connections");
  const auto max_of_user = number("max_user_connections");
  if (max_of_user > 0 && max_of_user - of_user < facts.max_connections - facts.connections) {
    facts.connections = of_user;
    facts.max_connections = max_of_user;
    facts.limit_of = LimitOf::user;
  }
  return facts;
}

}  // namespace postrider::store::mariadb
