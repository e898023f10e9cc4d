#include "store/postgres/connection/postgres_errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "store/common/statement_words.hpp"

namespace postrider::store::postgres {
namespace {

using enum ErrorCode;
using enum Disposition;

constexpr std::string_view come_back = "Check that the server is running and can be reached.";
constexpr std::string_view repair_value = "Correct the value.";
constexpr std::string_view migrate = "Run `postrider migrate`, and check schema and prefix.";
constexpr std::string_view report =
    "Check that the server is PostgreSQL itself, and that Postrider's tables were not altered or "
    "distributed. If so, report this as a defect.";

// Whole states stand before their class; the first match counts.
constexpr ErrorRow rows[] = {
    {"08P01", protocol, retry, "Check any proxy or pooler between Postrider and the server.", true},
    {"08", unavailable, retry, come_back, true},
    {"0A000", unsupported, retry,
     "The server does not support this. With an extension such as Citus, keep Postrider's tables "
     "local to the coordinator.",
     true},
    {"22", invalid_argument, reject, repair_value, false},
    {"23505", already_exists, reject, "Use another key.", false},
    {"23", invalid_argument, reject, repair_value, false},
    {"25006", primary_not_writable, retry, "Point Postrider at the primary.", true},
    {"25P03", unavailable, retry, "Raise idle_in_transaction_session_timeout if it repeats.", true},
    {"25P04", unavailable, retry, "Raise transaction_timeout if it repeats.", true},
    {"25", internal, retry, report, true},
    {"26", conflict, retry,
     "A prepared statement no longer exists; connect directly or through a pooler in session mode.",
     true},
    {"28", auth_failed, stop, "Check user, password file and pg_hba.conf.", true},
    {"3D000", not_found, stop, "Create the database, or correct its name.", true},
    {"3F000", schema_mismatch, stop, migrate, true},
    {"40003", commit_unknown, in_doubt, "Look for the event's id before writing it again.", true},
    {"40", conflict, retry, "Repeat the whole transaction.", true},
    {"42501", permission_denied, stop,
     "Grant the privilege to the role, or run `postrider migrate --grants`.", true},
    {"42P01", schema_mismatch, stop, migrate, true},
    {"42703", schema_mismatch, stop, migrate, true},
    {"42704", schema_mismatch, stop, migrate, true},
    {"42883", schema_mismatch, stop, migrate, true},
    {"42P05", config_invalid, stop, "A pooler shares this session; set the pooler to session mode.",
     true},
    {"42P06", already_exists, reject, "Choose another schema.", true},
    {"42P07", already_exists, stop, "Remove the conflicting object, or choose another prefix.",
     true},
    {"42710", already_exists, stop, "Remove the conflicting object, or choose another prefix.",
     true},
    {"42723", already_exists, stop, "Remove the conflicting object, or choose another prefix.",
     true},
    {"42", internal, stop, report, true},
    {"53100", storage_failed, retry, "Free space on the server's disk.", true},
    {"53", unavailable, retry, "Raise the server's limit or lower its load.", true},
    {"54", limit_exceeded, reject, "Make the value smaller.", false},
    {"55P03", busy, retry, "Another session holds the lock; see pg_locks if this persists.", true},
    {"55006", busy, retry, "Another session is using it; see pg_stat_activity if this persists.",
     true},
    {"55", unavailable, retry, come_back, true},
    {"57014", timeout, retry, timeout_advice, true},
    {"57P04", not_found, stop, "Create the database again.", true},
    {"57", unavailable, retry, come_back, true},
    {"58", storage_failed, retry, "Look at the server's log and disk.", true},
    {"PR001", conflict, retry, "Another relay owns the partition.", true},
    {"PR002", invalid_argument, reject, "Do not change Postrider's rows directly.", true},
    {"PR003", schema_mismatch, stop, "Then run `postrider migrate` again.", true},
    {"XX001", storage_failed, stop, "Restore the damaged table.", false},
    {"XX002", storage_failed, stop, "Rebuild the damaged index.", false},
};

// It has the state of every unsupported feature. In another language it counts as one of these,
// which are therefore retried too.
constexpr ErrorRow stale_plan_row = {
    "0A000", conflict, retry, "The schema changed under a prepared statement; call again.", true};
constexpr ErrorRow unknown_row = {"", internal, retry, "See the server's log.", false};

// Only these prove that nothing was committed when they are the answer to COMMIT.
constexpr std::array<std::string_view, 4> undoing = {"22", "23", "40001", "40P01"};

constexpr std::string_view in_doubt_advice =
    "It may have been committed; a repeated request finds that out.";

bool proves_rollback(std::string_view state) {
  return std::any_of(undoing.begin(), undoing.end(),
                     [&](std::string_view prefix) { return state.starts_with(prefix); });
}

/// Without the newline and the hints that may follow it.
std::string first_line(std::string_view text) {
  std::string line(text.substr(0, text.find('\n')));
  while (!line.empty() && (line.back() == ' ' || line.back() == '.'))
    line.pop_back();
  return line;
}

Error make(ErrorCode code, Disposition disposition, std::string message, std::string_view state) {
  return {code, disposition, std::move(message), "postgres", std::string(state)};
}

}  // namespace

std::span<const ErrorRow> error_rows() {
  return rows;
}

const ErrorRow& error_row(std::string_view state) {
  for (const auto& row : rows) {
    if (state.starts_with(row.state)) return row;
  }
  return unknown_row;
}

Error server_error(std::string_view state, std::string_view server_message,
                   std::string_view constraint, std::string_view doing, Stage stage) {
  const bool is_stale =
      state == stale_plan_row.state && server_message.find("cached plan") != std::string_view::npos;
  const auto& row = is_stale ? stale_plan_row : error_row(state);
  std::string what = fmt::format("{} was refused", in_words(doing));
  if (!constraint.empty()) what += fmt::format(" by {}", constraint);
  if (row.quotable && !server_message.empty()) what += ": " + first_line(server_message);
  if (stage == Stage::commit && !proves_rollback(state)) {
    return make(commit_unknown, in_doubt, fmt::format("{}. {}", what, in_doubt_advice), state);
  }
  return make(row.code, row.disposition, fmt::format("{}. {}", what, row.advice), state);
}

Error login_refused(std::string_view state, std::string_view server_message) {
  constexpr std::size_t max_quoted_bytes = 400;
  const auto said = clean_text(first_line(server_message), max_quoted_bytes);
  const auto says = [words = lower_case(said)](std::string_view part) {
    return words.find(part) != std::string::npos;
  };
  auto row = error_row(state);
  // A pooler gives all of its refusals one state, so only the words tell a mistake from an outage.
  if (state == "08P01" || row.state.empty()) {
    row = {"", unavailable, retry, "Check the server, and the limits of any pooler before it.",
           true};
    if (says("authentication failed") || says("wrong password") || says("no such user")) {
      row = error_row("28");
    } else if (says("no such database") || says("\" does not exist") ||
               says("unsupported startup") || says("ssl required") ||
               says("ssl connection is required") || says("user not found") ||
               says("tenant/user") || says("no tenant identifier")) {
      row = {"", config_invalid, retry, "Correct the URL, or the pooler's settings.", true};
    }
  }
  return make(row.code, row.disposition,
              fmt::format("{}: {}. {}",
                          state == "57P03" ? "the server is not ready" : "the login was refused",
                          said, row.advice),
              state);
}

Error connection_lost(std::string_view client_message, std::string_view doing, Stage stage) {
  const auto line = first_line(client_message);
  auto what =
      doing == "connect" ? "cannot connect" : "the connection was lost during " + in_words(doing);
  if (!line.empty()) what += ": " + line;
  if (stage == Stage::commit) {
    return make(commit_unknown, in_doubt, fmt::format("{}. {}", what, in_doubt_advice), "");
  }
  return make(unavailable, retry, fmt::format("{}. {}", what, come_back), "");
}

Error deadline_passed(std::string_view doing, Stage stage) {
  if (stage == Stage::commit) {
    return make(
        commit_unknown, in_doubt,
        fmt::format("no answer to {} within its deadline. {}", in_words(doing), in_doubt_advice),
        "");
  }
  if (doing == "connect" || doing == "session_open") {
    return make(timeout, retry,
                "the server did not answer a new connection in time. Check that it is running, and "
                "that any pooler before it has a free connection. For a server that wakes up "
                "slowly, raise relay.store_timeout.",
                "");
  }
  return make(timeout, retry,
              fmt::format("{} did not finish in time. {}", in_words(doing), timeout_advice), "");
}

std::string_view state_in(std::string_view connect_message) {
  // "… failed: FATAL:  28P01: password authentication failed …"; of several hosts the last counts.
  constexpr std::string_view mark = ":  ";
  for (auto at = connect_message.rfind(mark); at != std::string_view::npos;
       at = at == 0 ? std::string_view::npos : connect_message.rfind(mark, at - 1)) {
    const auto rest = connect_message.substr(at + mark.size());
    if (rest.size() < 6 || rest[5] != ':') continue;
    const auto state = rest.substr(0, 5);
    const bool plausible = std::all_of(state.begin(), state.end(), [](unsigned char c) {
      return std::isdigit(c) != 0 || (std::isupper(c) != 0 && c < 128);
    });
    if (plausible) return state;
  }
  return {};
}

}  // namespace postrider::store::postgres
