#pragma once
/// \file
/// Sends our statements around a handler in few round trips, on a connection that an `App` owns.
/// Between two calls the connection is in no special mode, so that the handler can use it.
///
/// Thread safety: that of the connection.

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "store/postgres/connection/postgres_session.hpp"

namespace postrider::store::postgres {

class HandlerPipeline {
 public:
  /// `handle` returns null once the connection's library has closed it.
  explicit HandlerPipeline(std::function<pg_conn*()> handle) : handle_(std::move(handle)) {}

  /// Starts a transaction whose BEGIN travels with its first statements. `before_commit` may throw
  /// to prevent the COMMIT.
  Result<void> start(std::function<void()> before_commit);
  /// Joins a transaction that another library has begun, and will commit.
  void join();
  /// Commits what `start` has started, unless `send` has done so.
  Result<void> commit();
  void roll_back() const;

  /// The answer is there after `send`. A statement that was skipped gets the error before it.
  [[nodiscard]] CallQueue::Answer add(OwnedCall call);
  /// Makes at most one round trip, and returns its first error.
  Result<void> send(Then then);

  [[nodiscard]] pg_conn* handle() const { return handle_(); }
  [[nodiscard]] bool owes_begin() const { return transaction_.owes_begin; }
  [[nodiscard]] bool has_committed() const { return transaction_.has_committed; }
  /// Whether the transaction's first round trip has failed, so that no handler has run in it.
  [[nodiscard]] bool has_failed_at_start() const { return transaction_.has_started == false; }

 private:
  struct Request {
    OwnedCall call;
    CallQueue::Answer answer = {};
    bool prepares = false;
  };
  struct OpenTransaction {
    std::function<void()> before_commit = {};  ///< It is empty if another library commits.
    bool owes_begin = false;
    bool has_committed = false;
    std::optional<bool> has_started = {};
  };

  Result<void> exchange(std::vector<Request>& requests);
  Result<void> enter_pipeline();
  [[nodiscard]] bool write(Request& request) const;
  Result<void> read(const Request& request);

  std::function<pg_conn*()> handle_;
  int process_ = 0;  ///< The next two describe the session of this server process.
  std::optional<bool> is_direct_;
  std::set<std::string> prepared_;
  std::vector<Request> waiting_;
  OpenTransaction transaction_;
};

}  // namespace postrider::store::postgres
