#include "connectors/redis/redis_errors.hpp"

#include <algorithm>
#include <array>

namespace postrider::redis {
namespace {

using broker::ErrorRow;
using enum Disposition;
using enum ErrorCode;

constexpr ErrorRow bad_login{auth_failed, stop, "auth_failed",
                             "Redis refused the login; check user and password."};
constexpr ErrorRow not_ready{unavailable, retry, "not_ready",
                             "Redis is loading, busy or failing over; wait, or see its log."};
constexpr ErrorRow moved{primary_not_writable, retry, "moved",
                         "The stream is moving to another node; if this lasts, allow the user "
                         "ASKING, and run redis-cli --cluster check."};
constexpr ErrorRow over_quota{
    unavailable, retry, "quota_exceeded",
    "The account has used up a quota of its provider; raise it, or wait."};
constexpr ErrorRow unlisted{protocol, in_doubt, "broker_error",
                            "Redis answered with an unexpected error; see its INFO errorstats."};

struct Row {
  std::string_view prefix;
  ErrorRow meaning;
};

constexpr std::array table{
    Row{"NOAUTH ", bad_login},
    Row{"WRONGPASS ", bad_login},
    Row{"DENIED ",
        {auth_failed, stop, "protected_mode", "Redis is in protected mode; give it a password."}},
    Row{"NOPERM ",
        {permission_denied, stop, "permission_denied",
         "The Redis user may not use this command or key; see ACL LOG."}},
    Row{"OOM ",
        {storage_failed, retry, "out_of_memory",
         "Redis has reached maxmemory; raise it, or trim what was consumed."}},
    Row{"MISCONF ",
        {storage_failed, retry, "storage_failed", "Redis cannot write to its disk; see its log."}},
    Row{"NOREPLICAS ",
        {unavailable, retry, "no_replicas",
         "Redis has fewer replicas than min-replicas-to-write; bring them back."}},
    Row{"READONLY ",
        {primary_not_writable, retry, "read_only",
         "This Redis is a replica; wait for the failover, or list the primary in a redis:// URL."}},
    Row{"MOVED ", moved},
    Row{"ASK ", moved},
    Row{"LOADING ", not_ready},
    Row{"BUSY ", not_ready},
    Row{"TRYAGAIN ", not_ready},
    Row{"CLUSTERDOWN ", not_ready},
    Row{"MASTERDOWN ", not_ready},
    Row{"UNBLOCKED ", not_ready},
    Row{"ERR max number of clients", not_ready},
    Row{"ERR max requests limit", over_quota},
    Row{"ERR max daily request limit", over_quota},
    Row{"ERR DB capacity quota", over_quota},
    Row{"WRONGTYPE ",
        {config_invalid, stop, "not_a_stream",
         "The key holds something other than a stream; choose another key."}},
    Row{"NOGROUP ",
        {not_found, stop, "group_missing",
         "The stream or its consumer group does not exist; use XGROUP CREATE."}},
    Row{"ERR DB index",
        {config_invalid, stop, "database_missing",
         "Redis has no database of this number; correct the URL."}},
    Row{"ERR SELECT is not allowed",
        {config_invalid, stop, "database_missing",
         "A Redis Cluster has only database 0; remove the number from the URL."}},
    Row{"ERR unknown command",
        {unsupported, stop, "unsupported", "The server lacks a command; use Redis 7 or later."}},
    Row{"ERR Protocol error: invalid bulk length",
        {limit_exceeded, reject, "limit_exceeded",
         "The payload is over Redis's proto-max-bulk-len; raise it."}},
};

}  // namespace

const ErrorRow& find_error(std::string_view reply) {
  constexpr std::string_view aborted = "EXECABORT Transaction discarded because of: ";
  if (reply.starts_with(aborted)) reply.remove_prefix(aborted.size());
  if (reply.starts_with('-')) reply.remove_prefix(1);
  for (const auto& row : table) {
    if (reply.starts_with(row.prefix)) return row.meaning;
  }
  return unlisted;
}

bool is_outage_of_server(const Outcome& outcome) {
  return outcome.kind == OutcomeKind::unavailable &&
         (outcome.code == to_string(primary_not_writable) ||
          std::ranges::any_of(table, [&](const Row& row) {
            return row.meaning.disposition == retry && row.meaning.reason == outcome.code;
          }));
}

Error too_few_replicas() {
  return {unavailable, retry,
          "A node has fewer replicas in sync than `replicas` demands; bring them back.", "redis",
          ""};
}

Error failover_error() {
  return {primary_not_writable, retry,
          "Another server is a primary too, or does not answer; wait for the failover to end.",
          "redis", ""};
}

Error connection_ended() {
  return {unavailable, retry, "The connection to Redis ended; check the server and the network.",
          "redis", ""};
}

}  // namespace postrider::redis
