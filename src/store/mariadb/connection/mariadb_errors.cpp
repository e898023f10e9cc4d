#include "store/mariadb/connection/mariadb_errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>

#include "base/utf8.hpp"
#include "store/common/statement_words.hpp"

namespace postrider::store::mariadb {
namespace {

using enum ErrorCode;
using enum Disposition;

constexpr std::string_view wait_and_repeat =
    "Try again; if this persists, look for a long transaction with SHOW ENGINE INNODB STATUS.";
constexpr std::string_view repeat_transaction = "Repeat the whole transaction.";
constexpr std::string_view reach_server =
    "Check that the server runs and that host and port of the URL are right.";
constexpr std::string_view check_login = "Check user and password of the URL.";
constexpr std::string_view grant =
    "Grant the role the privileges that `postrider migrate --grants` gives it.";
constexpr std::string_view migrate = "Run `postrider migrate`.";
constexpr std::string_view keep_rule = "Change the row so that it satisfies the constraint.";
constexpr std::string_view report_defect = "This is a defect of Postrider: please report it.";
constexpr std::string_view other_node =
    "Check that it belongs to the cluster's majority, and name the other nodes in the URL too.";
constexpr std::string_view fewer_connections =
    "Raise max_connections on the server, or run fewer programs.";

constexpr std::array error_table = {
    ErrorRow{1020, "a row was changed since it was read", conflict, retry, repeat_transaction,
             true},
    ErrorRow{1021, "the server's disk is full", storage_failed, retry,
             "Free space on the server's disk."},
    ErrorRow{1030, "the storage engine failed", storage_failed, stop,
             "Check the server's error log."},
    ErrorRow{1040, "the server has too many connections", unavailable, retry, fewer_connections},
    ErrorRow{1044, "the user may not use this database", permission_denied, stop, grant},
    ErrorRow{1045, "user or password were refused", auth_failed, stop, check_login},
    ErrorRow{1047, "the node is not ready for statements", primary_not_writable, retry, other_node},
    ErrorRow{1048, "a required column is NULL", invalid_argument, reject, keep_rule},
    ErrorRow{1049, "there is no such database", not_found, stop,
             "Create the database, or correct its name in the URL."},
    ErrorRow{1053, "the server is shutting down", unavailable, retry, reach_server},
    ErrorRow{1054, "a column is missing", schema_mismatch, stop, migrate},
    ErrorRow{1062, "a unique key already exists", already_exists, reject, "Use another key."},
    ErrorRow{1064, "the server does not understand the statement", internal, stop, report_defect},
    ErrorRow{1114, "the table or the disk is full", storage_failed, retry,
             "Free space on the server's disk."},
    ErrorRow{1129, "the server refuses this host", unavailable, stop,
             "Run FLUSH HOSTS on the server."},
    ErrorRow{1130, "the server refuses this host", auth_failed, stop, check_login},
    ErrorRow{1142, "the user lacks a privilege on a table", permission_denied, stop, grant},
    ErrorRow{1143, "the user lacks a privilege on a column", permission_denied, stop, grant},
    ErrorRow{1146, "a table is missing", schema_mismatch, stop, migrate},
    ErrorRow{1153, "the statement is larger than max_allowed_packet", limit_exceeded, reject,
             "Make the payload smaller, or raise max_allowed_packet on the server."},
    ErrorRow{1203, "the user has too many connections", unavailable, retry, fewer_connections},
    ErrorRow{1205, "a lock is held by another session", busy, retry, wait_and_repeat, true},
    ErrorRow{1213, "a deadlock was found", conflict, retry, repeat_transaction, true},
    ErrorRow{1226, "the user has reached a resource limit", unavailable, retry, fewer_connections},
    ErrorRow{1227, "the user lacks a global privilege", permission_denied, stop,
             "Grant it, or set log_bin_trust_function_creators = 1 where triggers are refused."},
    ErrorRow{1264, "a number is out of its range", invalid_argument, reject, keep_rule},
    ErrorRow{1265, "a column does not accept a value", invalid_argument, reject,
             "Check the type of the column, such as the values of an ENUM."},
    ErrorRow{1290, "the server runs read-only", primary_not_writable, retry,
             "Connect to the primary."},
    ErrorRow{1292, "a time or number cannot be read", invalid_argument, reject, keep_rule},
    ErrorRow{1317, "the statement was interrupted", timeout, retry, timeout_advice},
    ErrorRow{1366, "a string is not valid in its character set", invalid_argument, reject,
             keep_rule},
    ErrorRow{1370, "the user lacks a privilege on a routine", permission_denied, stop, grant},
    ErrorRow{1406, "a value is too long for its column", limit_exceeded, reject,
             "Make the value smaller."},
    ErrorRow{1419, "creating triggers needs a global privilege", permission_denied, stop,
             "Set log_bin_trust_function_creators = 1, or migrate as a user with SUPER."},
    ErrorRow{1451, "other rows refer to the row", not_found, reject,
             "Check that nothing refers to what is deleted."},
    ErrorRow{1452, "the referenced row does not exist", not_found, reject,
             "Check that the event still exists."},
    ErrorRow{1644, "a trigger refuses the change", invalid_argument, reject,
             "Events, finished deliveries and the audit log cannot be changed; write a new event "
             "instead."},
    ErrorRow{1665, "the binary log records statements", config_invalid, stop,
             "Set binlog_format = ROW on the server."},
    ErrorRow{1698, "user or password were refused", auth_failed, stop, check_login},
    ErrorRow{1792, "the transaction is read-only", primary_not_writable, retry,
             "Connect to the primary."},
    ErrorRow{1836, "the server runs read-only", primary_not_writable, retry,
             "Connect to the primary."},
    ErrorRow{1927, "the connection was killed", unavailable, retry, repeat_transaction},
    ErrorRow{1969, "the statement took too long", timeout, retry, timeout_advice},
    ErrorRow{2002, "the server cannot be reached", unavailable, retry, reach_server},
    ErrorRow{2003, "the server cannot be reached", unavailable, retry, reach_server},
    ErrorRow{2005, "the server's host name does not resolve", unavailable, retry, reach_server},
    ErrorRow{2006, "the connection was lost", unavailable, retry, reach_server},
    ErrorRow{2013, "the connection was lost", unavailable, retry, reach_server},
    ErrorRow{2020, "the statement is larger than max_allowed_packet", limit_exceeded, reject,
             "Make the payload smaller, or raise max_allowed_packet on the server."},
    ErrorRow{2026, "the TLS handshake failed", unavailable, stop,
             "Check that the server offers TLS, and its certificate and tls_ca of the URL. "
             "A certificate that MySQL has generated needs tls=verify_ca with its ca.pem, or "
             "tls=required to verify nothing."},
    ErrorRow{2055, "the connection was lost", unavailable, retry, reach_server},
    ErrorRow{2059, "the client library lacks the server's authentication plug-in", auth_failed,
             stop,
             "Install the plug-ins of libmariadb, or name their folder in MARIADB_PLUGIN_DIR."},
    // The numbers from 3000 to 3999, and 4031, are MySQL's.
    ErrorRow{3024, "the statement took too long", timeout, retry, timeout_advice},
    ErrorRow{3098, "the replication group refuses writes to this table", unsupported, reject,
             "Use single-primary mode, or turn group_replication_enforce_update_everywhere_checks "
             "off. Your own tables also need a primary key."},
    ErrorRow{3101, "the replication group rolled the transaction back", conflict, retry,
             repeat_transaction, true},
    ErrorRow{3157, "a JSON document is nested too deeply", invalid_argument, reject, keep_rule},
    ErrorRow{
        3159, "the server requires TLS", unavailable, stop,
        "Add tls=verify to the URL, or tls=verify_ca for a certificate that MySQL has generated."},
    ErrorRow{3572, "a lock is held by another session", busy, retry, wait_and_repeat},
    ErrorRow{3796, "the node is not online in its group", primary_not_writable, retry, other_node},
    ErrorRow{3819, "a constraint of the table is violated", invalid_argument, reject, keep_rule},
    ErrorRow{4025, "a constraint of the table is violated", invalid_argument, reject, keep_rule},
    ErrorRow{4031, "the server closed an idle connection", unavailable, retry, repeat_transaction},
    ErrorRow{4084, "a sequence has run out", storage_failed, stop,
             "Raise the sequence's maximum with ALTER SEQUENCE."},
};

const ErrorRow* find_row(unsigned native) noexcept {
  const auto* const row = std::find_if(error_table.begin(), error_table.end(),
                                       [&](const ErrorRow& each) { return each.native == native; });
  return row == error_table.end() ? nullptr : row;
}

bool is_name(std::string_view text) {
  return !text.empty() && text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_PRIMARY") ==
                              std::string_view::npos;
}

/// The constraint or key that the server names, which is one of our own words; else nothing.
std::string_view broken_rule(unsigned native, std::string_view message) {
  if (native != 1062 && native != 3819 && native != 4025) return {};
  const std::string_view before = native == 1062   ? "' for key '"
                                  : native == 3819 ? "constraint '"
                                                   : "CONSTRAINT `";
  // The last one: a value may hold the same words.
  const auto at = native == 1062 ? message.rfind(before) : message.find(before);
  if (at == std::string_view::npos) return {};
  auto rule = message.substr(at + before.size());
  rule = rule.substr(0, rule.find(before.back()));
  // MySQL puts the table before a key, and the checks of derived steps end in a hash.
  if (const auto dot = rule.find('.'); dot != std::string_view::npos) rule.remove_prefix(dot + 1);
  const auto suffix = rule.find_last_not_of("0123456789abcdef");
  if (native == 3819 && suffix != std::string_view::npos && rule.size() - suffix == 9)
    rule = rule.substr(0, suffix);
  return is_name(rule) ? rule : std::string_view();
}

Error commit_in_doubt(std::string_view doing, std::string native) {
  return {commit_unknown, in_doubt,
          fmt::format("{}: the server did not answer COMMIT. Check whether the transaction was "
                      "committed before you repeat it.",
                      in_words(doing)),
          "mariadb", std::move(native)};
}

/// A number without a row is usually that of a proxy, such as 9001 of ProxySQL without a server.
Error refused_login(unsigned native, const ErrorRow* row, std::string_view message) {
  constexpr std::size_t max_quoted_bytes = 400;
  constexpr ErrorRow other{0, "the login was refused", unavailable, retry,
                           "Check the server, and any proxy before it."};
  const auto& known = row != nullptr ? *row : other;
  return {known.code, known.disposition,
          fmt::format("connect: {} ({}). {}", known.name, clean_text(message, max_quoted_bytes),
                      known.advice),
          "mariadb", std::to_string(native)};
}

}  // namespace

std::span<const ErrorRow> error_rows() noexcept {
  return error_table;
}

bool ends_connection(unsigned native) noexcept {
  switch (native) {
    case 1053:
    case 1927:
    case 4031:
      return true;
    default:
      return native >= 2000 && native < 3000 && native != 2020;
  }
}

Error mariadb_error(unsigned native, std::string_view message, std::string_view doing,
                    Phase phase) {
  const auto number = std::to_string(native);
  const ErrorRow* const row = find_row(native);
  if (phase == Phase::commit && (row == nullptr || !row->undoes_commit)) {
    return commit_in_doubt(doing, number);
  }
  if (doing == "connect" && !message.empty()) return refused_login(native, row, message);
  if ((native == 1105 || native == 1235) && message.find("GET_LOCK") != std::string_view::npos) {
    return {unsupported, reject, "the server forbids GET_LOCK. Allow named locks there.", "mariadb",
            number};
  }
  if (row == nullptr) {
    return {protocol, retry,
            fmt::format(
                "{}: the server answered error {}. Try again; if this persists, report the number.",
                in_words(doing), number),
            "mariadb", number};
  }
  const auto rule = broken_rule(native, message);
  const auto what = rule.empty() ? std::string(row->name) : fmt::format("{} ({})", row->name, rule);
  return {row->code, row->disposition,
          fmt::format("{}: {}. {}", in_words(doing), what, row->advice), "mariadb", number};
}

Error deadline_passed(std::string_view doing, Phase phase) {
  if (phase == Phase::commit) return commit_in_doubt(doing, "");
  return {timeout, retry,
          fmt::format("{}: the server did not answer in time. {}", in_words(doing), timeout_advice),
          "mariadb", ""};
}

}  // namespace postrider::store::mariadb
