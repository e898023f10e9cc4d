#include "application/handler_connections.hpp"

#include <utility>
#include "application/native_connections.hpp"
#include "config/secret_files.hpp"

namespace postrider::app_parts {
namespace {

constexpr milliseconds reconnect_delay{1000};
/// If the store's address moves to another server, handlers must not go on writing to the old one.
constexpr milliseconds connection_lifetime{25'000};

/// A handler may throw anything after a failed statement, so the connection itself is asked.
bool has_lost_database(AppConnection& connection, const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const Exception& exception) {
    const auto& origin = exception.error().origin;
    if (exception.code() == ErrorCode::unavailable && (origin == "postgres" || origin == "mariadb"))
      return true;
  } catch (...) {
  }
  try {
    connection.transact([](void*, const Transaction& tx) {
      static_cast<void>(Tables(tx.session()).now().value());
      return false;
    });
    return false;
  } catch (...) {
    return true;
  }
}

}  // namespace

JobOutcome outcome_of_thrown(const std::exception_ptr& thrown) {
  auto outcome = job_outcome_of(thrown);
  if (outcome.code == job_code::handler_error) outcome.kind = JobOutcome::Kind::retry;
  return outcome;
}

HandlerConnections::HandlerConnections(const runtime::Session& session)
    : dialect_(tables_of(session).dialect()),
      names_(session.settings().names),
      timeout_(session.settings().relay.store_timeout),
      login_(registry::store_login(session.settings().store,
                                   config::store_url_source(session.settings()))
                 .value()) {}

void HandlerConnections::check(const AppConnector& connector) const {
  if (connector.dialect.value_or(dialect_) == dialect_) return;
  throw Exception(
      runtime::config_error("the function's first parameter is a transaction of another database "
                            "than the store's. Change its type, or correct the store's URL."));
}

void HandlerConnections::transact(const AppConnector& connector, const AppConnection::Work& work) {
  check(connector);
  bool is_lost = false;
  run(connector.connect, work, is_lost);
}

JobOutcome HandlerConnections::apply(const Effect& effect, const Event& event, const Claim& claim) {
  auto outcome = JobOutcome::done();
  const auto work = [&](void* handle, const Transaction& tx) {
    if (claim && !claim(tx)) return false;
    outcome = effect.apply(handle, tx, event);
    return outcome.kind == JobOutcome::Kind::done;
  };
  bool is_lost = false;
  try {
    run(effect.connector.connect, work, is_lost);
  } catch (...) {
    if (!is_lost) return outcome_of_thrown(std::current_exception());
    outcome = JobOutcome::snooze(reconnect_delay);
    outcome.code = job_code::database_failed;
    outcome.detail = "the handler's connection to the database failed";
  }
  return outcome;
}

void HandlerConnections::close_idle() {
  decltype(idle_) closing;  // It outlives the lock, because closing does I/O.
  const MutexLock lock(mutex_);
  closing.swap(idle_);
}

void HandlerConnections::run(Driver driver, const AppConnection::Work& work, bool& is_lost) {
  bool has_begun = false;
  const auto noting_begin = [&](void* handle, const Transaction& tx) {
    has_begun = true;
    return work(handle, tx);
  };
  // The server may have closed an idle connection, so a new one gets a second try.
  for (auto open = take_idle(driver);; open = {}) {
    const bool was_idle = open.connection != nullptr;
    try {
      if (!was_idle) open = connect(driver);
      open.connection->transact(noting_begin);
    } catch (...) {
      is_lost = !has_begun || has_lost_database(*open.connection, std::current_exception());
      if (was_idle && !has_begun) continue;
      if (!is_lost) keep(driver, std::move(open));
      throw;
    }
    return keep(driver, std::move(open));
  }
}

HandlerConnections::Open HandlerConnections::connect(Driver driver) const {
  const auto address =
      address_for(dialect_, login_.url_source ? login_.url_source(Deadline::after(timeout_)).value()
                                              : login_.url);
  return {driver != nullptr ? driver(address, names_) : connect_natively(dialect_, address, names_),
          system_clock().steady() + connection_lifetime};
}

HandlerConnections::Open HandlerConnections::take_idle(Driver driver) {
  const auto now = system_clock().steady();
  std::vector<Open> expired;  // It outlives the lock, because closing does I/O.
  const MutexLock lock(mutex_);
  for (auto& idle = idle_[driver]; !idle.empty();) {
    auto open = std::move(idle.back());
    idle.pop_back();
    if (now < open.expires) return open;
    expired.push_back(std::move(open));
  }
  return {};
}

void HandlerConnections::keep(Driver driver, Open open) {
  const MutexLock lock(mutex_);
  idle_[driver].push_back(std::move(open));
}

}  // namespace postrider::app_parts
