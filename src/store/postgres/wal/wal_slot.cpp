#include "store/postgres/wal/wal_slot.hpp"

#include <algorithm>
#include <utility>

namespace postrider::store::postgres {
namespace {

/// pgoutput sends binary values since 14.
constexpr int least_wal_version = 140'000;

Finding wal_error(std::string code, const WalState& state, std::string what, std::string fix) {
  return {std::move(code),
          FindingSeverity::error,
          state.name,
          std::move(what),
          "Relays poll the table instead; no event is lost.",
          std::move(fix)};
}

WalState read_wal_state(const Rows& rows) {
  WalState state;
  state.name = rows.text(0, 0);
  state.version = rows.small_integer(0, 1);
  state.logical = rows.boolean(0, 2);
  state.may_replicate = rows.boolean(0, 3);
  state.synchronous = rows.boolean(0, 4);
  state.retention_bounded = rows.boolean(0, 5);
  state.published = rows.boolean(0, 6);
  state.has_record_table = rows.boolean(0, 7);
  if (!rows.is_null(0, 8)) {
    state.slot = {rows.boolean(0, 8), std::string(rows.text(0, 9)),
                  rows.integer_if(0, 10).value_or(0), rows.integer_if(0, 11).value_or(0)};
  }
  return state;
}

void diagnose_retention(const WalState& state, Diagnosis& diagnosis) {
  const auto behind = [&](Lsn lsn) {
    return std::to_string(std::max<Lsn>(state.current - lsn, 0));
  };
  const auto& status = state.slot->wal_status;
  diagnosis.facts.push_back({"slot_active", state.slot->active ? "yes" : "no"});
  diagnosis.facts.push_back({"wal_lag_bytes", behind(state.slot->confirmed)});
  diagnosis.facts.push_back({"wal_retained_bytes", behind(state.slot->restart)});
  if (status == "extended" || status == "unreserved") {
    diagnosis.findings.push_back(
        {"slot_lagging", FindingSeverity::warning, state.name,
         "The slot retains more WAL than the server would keep otherwise.",
         "It uses disk space, and is invalidated beyond max_slot_wal_keep_size.",
         "Start a relay, or see in `postrider status` what holds it up."});
  }
}

}  // namespace

Result<WalState> inspect_wal(PostgresConnection& connection, Deadline deadline) {
  const auto catalog = connection.read(std::vector<Call>{{"wal_inspect"}}, deadline);
  if (!catalog) return catalog.error();
  auto state = read_wal_state(catalog->front());
  state.server = connection.identity();
  if (state.slot) {
    const auto current = connection.read(std::vector<Call>{{"wal_current"}}, deadline);
    if (!current) return current.error();
    state.current = current->front().integer_if(0, 0).value_or(0);
  }
  if (!state.has_record_table) return state;
  const auto record = connection.read(std::vector<Call>{{"wal_record_get"}}, deadline);
  if (!record) return record.error();
  if (const auto& rows = record->front(); !rows.empty()) {
    ServerIdentity server{std::string(rows.text(0, 0)), rows.small_integer(0, 1)};
    state.record = {std::move(server), rows.integer(0, 2), rows.integer(0, 3)};
  }
  return state;
}

std::optional<Finding> server_fault(const WalState& state) {
  if (state.version < least_wal_version) {
    return wal_error("wal_unsupported", state, "WAL mode needs PostgreSQL 14 or later.",
                     "Upgrade the server, or choose another source.");
  }
  if (!state.logical) {
    return wal_error("wal_level", state, "wal_level is not logical.",
                     "Set wal_level = logical and restart the server.");
  }
  if (state.synchronous) {
    return wal_error("wal_synchronous", state,
                     "synchronous_standby_names matches the relay, so commits would wait for it.",
                     "List the standbys by name.");
  }
  return std::nullopt;
}

// A slot between the two recorded positions is sound: the server saves it only now and then, and
// sends again after a restart what was confirmed since.
std::optional<Finding> slot_fault(const WalState& state) {
  const auto fault = [&](const char* code, const char* what) {
    return wal_error(code, state, what, "Run `postrider source create wal`.");
  };
  const auto& slot = state.slot;
  const auto& record = state.record;
  if (!slot) return fault("slot_missing", "The replication slot does not exist.");
  if (slot->wal_status == "lost") {
    return fault("slot_invalidated", "The server has removed WAL that the slot needs.");
  }
  if (!record || record->server != state.server) {
    return fault("slot_unknown", "The slot was not created by Postrider on this server.");
  }
  if (slot->confirmed > record->confirmed || slot->confirmed < record->created) {
    return fault("slot_moved", "The slot was recreated or advanced by another client.");
  }
  if (!state.published) {
    return fault("publication_missing", "Inserts into outbox_events are not published.");
  }
  return std::nullopt;
}

Diagnosis diagnose_wal(const WalState& state) {
  Diagnosis diagnosis;
  diagnosis.facts.push_back({"slot", state.name});
  if (auto fault = server_fault(state)) diagnosis.findings.push_back(*std::move(fault));
  if (auto fault = slot_fault(state)) diagnosis.findings.push_back(*std::move(fault));
  if (!state.may_replicate) {
    diagnosis.findings.push_back(
        {"replication_right", FindingSeverity::warning, state.name,
         "The role lacks the attribute REPLICATION.",
         "Relays poll the table, unless a managed service grants the privilege in its own way.",
         "Run ALTER ROLE ... REPLICATION."});
  }
  if (!state.retention_bounded) {
    diagnosis.findings.push_back(
        {"wal_retention_unbounded", FindingSeverity::warning, state.name,
         "max_slot_wal_keep_size is not set.",
         "While no relay delivers, the slot retains WAL until the disk is full.",
         "Set it. No event is lost if the slot is invalidated."});
  }
  if (state.slot && state.slot->restart > 0) diagnose_retention(state, diagnosis);
  return diagnosis;
}

}  // namespace postrider::store::postgres
