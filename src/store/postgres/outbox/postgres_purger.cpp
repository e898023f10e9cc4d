#include <utility>

#include <postrider/store/postgres.hpp>

#include "store/postgres/connection/postgres_session.hpp"
#include "store/sql/factories.hpp"

namespace postrider {
namespace store::postgres {
namespace {

/// An application's own foreign key would refuse a slice for ever.
constexpr int most_purge_tries = 3;

/// A constraint refuses a slice if one of its events has become owed, or has got a delivery, since
/// the snapshot. The next try sees that, and keeps the event.
bool lost_race(const Error& error) {
  return error.code == ErrorCode::invalid_argument || error.code == ErrorCode::conflict;
}

/// A slice of events is a single statement here. All other rows are left to the shared purger.
class PostgresPurger final : public Purger {
 public:
  explicit PostgresPurger(PostgresOptions options)
      : session_(std::make_shared<PostgresSession>(std::move(options), Use::relay)),
        by_age_(make_purger(session_, session_)) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    if (request.kept != Kept::events) return by_age_->purge(request, who, deadline);
    if (auto checked = check(request); !checked) return checked.error();
    Call call{request.dry_run ? "events_purgeable" : "events_purge"};
    call.parameters.time_if(request.now).integer(request.older_than.count());
    call.parameters.integer(request.after.value()).integer(static_cast<std::int64_t>(request.rows));
    if (!request.dry_run && who) call.parameters.text(who->name).text(who->reason);
    if (!request.dry_run && !who) call.parameters.null().null();
    auto& connection = session_->native();
    auto answers = request.dry_run ? connection.read({&call, 1}, deadline)
                                   : connection.write({&call, 1}, deadline);
    for (int tries = 1; !answers && lost_race(answers.error()) && tries < most_purge_tries; ++tries)
      answers = connection.write({&call, 1}, deadline);
    if (!answers) return answers.error();
    const auto& row = answers->front();
    return PurgeSlice{row.integer(0, 0), Seq(row.integer(0, 1)), row.boolean(0, 2)};
  }

 private:
  std::shared_ptr<PostgresSession> session_;
  std::unique_ptr<Purger> by_age_;
};

}  // namespace
}  // namespace store::postgres

std::unique_ptr<Purger> make_postgres_purger(PostgresOptions options) {
  return std::make_unique<store::postgres::PostgresPurger>(std::move(options));
}

}  // namespace postrider
