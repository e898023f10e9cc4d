#include <string>
#include <utility>

#include "store/postgres/connection/postgres_connection.hpp"
#include "store/sql/postgres_scaling.hpp"

namespace postrider {
namespace store::postgres {
namespace {

class PostgresRoster final : public Roster {
 public:
  explicit PostgresRoster(PostgresOptions options) : connection_(std::move(options), Use::relay) {
    connection_.keep_session(Loan::listener);
  }

  Result<Membership> attend(milliseconds valid_for, Deadline deadline) override {
    const auto partitions = static_cast<std::size_t>(connection_.options().partitions);
    const auto kept = connection_.keeps_session(deadline);
    if (!kept) return kept.error();
    // Without a session, each relay asks for all partitions, and those that come late stand by.
    if (!*kept) return Membership{0, 1, partitions};
    std::vector<Call> calls = {{"roster_attend"}, {"roster_count"}};
    calls.front().parameters.text(std::to_string(valid_for.count()));
    const auto results = connection_.read(calls, deadline);
    if (!results) return results.error();
    if (results->front().empty()) {
      return Error{ErrorCode::unsupported, Disposition::stop,
                   "sharing partitions needs PostgreSQL 14 or later. Turn relay.share off.",
                   "postgres", ""};
    }
    const auto& counts = results->back();
    return Membership{static_cast<std::size_t>(counts.integer(0, 0)),
                      static_cast<std::size_t>(counts.integer(0, 1)) + 1, partitions};
  }

  void leave() noexcept override { connection_.close(); }

 private:
  PostgresConnection connection_;
};

}  // namespace
}  // namespace store::postgres

std::unique_ptr<Roster> make_postgres_roster(PostgresOptions options) {
  return std::make_unique<store::postgres::PostgresRoster>(std::move(options));
}

}  // namespace postrider
