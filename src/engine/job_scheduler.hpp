#pragma once
/// \file
/// The part of a worker that keeps its handler's schedules declared, and fires job schedules.
///
/// Every worker fires the schedules that were added at run time, and those whose name it declares.
/// The lock on a schedule's row makes each slot fire once. A worker's first declaration replaces
/// the stored definition, and later ones only replace a definition that nobody renews any more.

#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/observer.hpp>

#include <functional>
#include <memory>
#include "base/mutex.hpp"
#include "service/service.hpp"
#include "tables/job_schedule.hpp"
#include "tables/tables.hpp"

namespace postrider::engine {

/// It holds no connection between its steps.
class JobScheduler final : public service::Service {
 public:
  /// With `reader`, a poll that finds nothing needs no transaction.
  /// Ownership: borrows `observer`.
  JobScheduler(std::function<std::unique_ptr<Database>()> connect, milliseconds heartbeat,
               Observer& observer, std::shared_ptr<Database> reader = nullptr);

  /// Takes the `schedules` of a handler's `hello`. Thread safety: any thread. Blocking: never.
  void declare(std::string_view json);
  /// Tells whether `start` would accept these schedules, without a database.
  [[nodiscard]] static Result<void> check(std::string_view json);

  /// Stores what has been declared so far. Call it before the first step.
  ///
  /// Errors: only those that an operator must fix. The steps repeat what an outage has prevented.
  [[nodiscard]] Result<void> start();

  Result<service::Next> step(const service::Context& context) override;

 private:
  struct Upcoming {
    std::vector<std::string> due;
    milliseconds wait{0};  ///< until the next one is due
    bool is_idle = false;
  };

  Result<void> take_declarations();
  Result<void> renew(Database& database);
  Result<void> store_declared(Database& database, std::span<const tables::JobSchedule> schedules);
  Result<milliseconds> poll(const service::Context& context);
  Result<Upcoming> read_upcoming(Tables& tables) const;
  /// Returns false if the row was locked.
  Result<bool> fire(Database& database, const std::string& name);
  Result<void> set_aside(Database& database, const std::string& name, const Error& error);

  const std::function<std::unique_ptr<Database>()> connect_;
  Observer& observer_;
  const std::shared_ptr<Database> reader_;
  bool is_idle_ = false;  // The last poll has found no schedule that is due soon.
  const milliseconds interval_;
  const std::unique_ptr<Random> random_ = system_random();
  IdGenerator ids_{system_clock(), *random_};
  std::vector<tables::JobSchedule> declared_;  // by name
  std::set<std::string> blocked_;              // those that are due, and have failed to fire
  bool is_new_ = false;                        // `declared_` has not been stored yet
  Instant renew_at_ = Instant::min();

  Mutex mutex_;
  std::string hello_ POSTRIDER_GUARDED_BY(mutex_);
  bool has_new_hello_ POSTRIDER_GUARDED_BY(mutex_) = false;
};

}  // namespace postrider::engine
