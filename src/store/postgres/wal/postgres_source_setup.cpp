#include <fmt/format.h>

#include <string>
#include <utility>

#include "store/common/schema_change.hpp"
#include "store/common/sql_names.hpp"
#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/wal/wal_slot.hpp"
#include "store/sql/postgres_scaling.hpp"
#include "store_postgres_sql.hpp"

namespace postrider {
namespace store::postgres {
namespace {

namespace scripts = sql::store_postgres;

Call source_audit(std::string_view action, EventSource source, const Operator& who) {
  Call call{"audit_insert"};
  call.parameters.null().text(who.name).text(action).text(to_string(source));
  call.parameters.text(who.reason).text("");
  return call;
}

Finding unused_source(EventSource source, std::string why) {
  const std::string name(to_string(source));
  return {"source_unused",
          FindingSeverity::warning,
          name,
          "The source exists, and this configuration does not use it.",
          std::move(why),
          "Unless other relays use it, run `postrider source drop " + name + "`."};
}

class PostgresSourceSetup final : public SourceSetup {
 public:
  explicit PostgresSourceSetup(PostgresOptions options)
      : connection_(std::move(options), Use::people) {}

  Result<bool> create(EventSource source, const Operator& who, Deadline deadline) override {
    const auto audit = source_audit("source_create", source, who);
    if (source == EventSource::wal) return create_slot(audit, deadline);
    if (source == EventSource::notify) return set_trigger(true, audit, deadline);
    return false;
  }

  Result<bool> drop(EventSource source, const Operator& who, Deadline deadline) override {
    const auto audit = source_audit("source_drop", source, who);
    if (source == EventSource::wal) return drop_slot(audit, deadline);
    if (source == EventSource::notify) return set_trigger(false, audit, deadline);
    return false;
  }

  Result<Diagnosis> examine(EventSource configured, Deadline deadline) override {
    const auto wal = inspect_wal(connection_, deadline);
    if (!wal) return wal.error();
    const auto notifies = has_trigger(deadline);
    if (!notifies) return notifies.error();
    auto diagnosis = configured == EventSource::wal ? diagnose_wal(*wal) : Diagnosis{};
    auto& findings = diagnosis.findings;
    if (wal->slot && configured != EventSource::wal) {
      findings.push_back(
          unused_source(EventSource::wal, "A replication slot that no relay reads retains WAL."));
    }
    if (*notifies && configured != EventSource::notify) {
      findings.push_back(unused_source(
          EventSource::notify, "Every transaction that writes an event has the cost of a NOTIFY."));
    }
    if (!*notifies && configured == EventSource::notify) {
      findings.push_back({"notify_missing", FindingSeverity::warning, "outbox_events",
                          "The trigger that wakes relays does not exist.", "Relays only poll.",
                          "Run `postrider source create notify`."});
    }
    return diagnosis;
  }

 private:
  // Slots are not transactional. The record comes last: whatever an interrupted run leaves is a
  // fault that the next one repairs.
  Result<bool> create_slot(const Call& audit, Deadline deadline) {
    const auto state = inspect_wal(connection_, deadline);
    if (!state) return state.error();
    if (const auto unfit = server_fault(*state)) {
      return Error{ErrorCode::unsupported, Disposition::stop, unfit->what + ' ' + unfit->fix,
                   "postgres", ""};
    }
    if (!slot_fault(*state)) return false;
    const auto& name = state->name;
    const auto script = render(scripts::wal_record_create) + render(scripts::wal_publish, name);
    if (auto done = call_on_slot("wal_slot_drop", name, deadline); !done) return done.error();
    if (auto done = run_script(script, {}, deadline); !done) return done.error();
    if (auto done = call_on_slot("wal_slot_create", name, deadline); !done) return done.error();
    std::vector<Call> calls = {{"wal_record_insert"}, audit};
    calls[0].parameters.text(name).text(state->server.system).small_integer(state->server.timeline);
    if (auto done = connection_.write(calls, deadline); !done) return done.error();
    return true;
  }

  Result<bool> drop_slot(const Call& audit, Deadline deadline) {
    const auto state = inspect_wal(connection_, deadline);
    if (!state) return state.error();
    if (!state->slot && !state->published && !state->has_record_table) return false;
    const auto& name = state->name;
    const auto script = render(scripts::wal_remove, name);
    if (auto done = call_on_slot("wal_slot_drop", name, deadline); !done) return done.error();
    if (auto done = run_script(script, {&audit, 1}, deadline); !done) return done.error();
    return true;
  }

  Result<bool> set_trigger(bool wanted, const Call& audit, Deadline deadline) {
    const auto exists = has_trigger(deadline);
    if (!exists) return exists.error();
    if (*exists == wanted) return false;
    const auto script = render(wanted ? scripts::wakeup_create : scripts::wakeup_remove);
    if (auto done = run_script(script, {&audit, 1}, deadline); !done) return done.error();
    return true;
  }

  Result<bool> has_trigger(Deadline deadline) {
    const auto found = connection_.read(std::vector<Call>{{"wakeup_inspect"}}, deadline);
    if (!found) return found.error();
    return !found->front().empty();
  }

  Result<std::vector<Rows>> call_on_slot(std::string_view statement, const std::string& slot,
                                         Deadline deadline) {
    Call call{statement};
    call.parameters.text(slot);
    return connection_.write({&call, 1}, deadline);
  }

  [[nodiscard]] std::string render(std::string_view script, const std::string& slot = {}) const {
    const auto text = substitute_names(script, connection_.names()) + ";\n";
    return fmt::format(fmt::runtime(text), fmt::arg("slot", slot));
  }

  /// In one transaction with `calls`.
  Result<void> run_script(const std::string& script, std::span<const Call> calls,
                          Deadline deadline) {
    if (auto begun = connection_.begin(deadline); !begun) return begun;
    const auto limited =
        fmt::format("SET LOCAL lock_timeout = {};\n{}", max_schema_lock_wait.count(), script);
    if (auto ran = connection_.run_script(limited, "the change", deadline); !ran) return ran;
    if (!calls.empty()) {
      if (auto ran = connection_.run(calls, deadline); !ran) return ran.error();
    }
    return connection_.commit(deadline);
  }

  PostgresConnection connection_;
};

}  // namespace
}  // namespace store::postgres

std::unique_ptr<SourceSetup> make_postgres_source_setup(PostgresOptions options) {
  return std::make_unique<store::postgres::PostgresSourceSetup>(std::move(options));
}

}  // namespace postrider
