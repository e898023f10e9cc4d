#pragma once
/// \file
/// Decides which statements of a connection to a server share a round trip.
///
/// A transaction's BEGIN travels with its first statement. Statements that are queued travel with
/// the next one whose answer is needed, or with the COMMIT. The server runs a round trip's
/// statements in order and stops at the first error.
///
/// Thread safety: that of the connection.

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "store/sql/connection.hpp"

namespace postrider::store {

/// A `Statement` has a `size()` in bytes, and `Rows` is what the server answers to one.
template <class Statement, class Rows>
class StatementQueue {
 public:
  /// It is empty until its statement has been sent.
  using Answer = std::shared_ptr<std::optional<Result<Rows>>>;

  /// Sends the statement now, behind those that are queued.
  Result<Rows> run_now(Statement statement) {
    const auto answer = append(std::move(statement));
    send_queued(Reason::unqueued_statement);
    return std::move(**answer);
  }

  /// Implements `Query::queue`. Returns null outside a transaction.
  Answer run_later(Statement statement, Then then) {
    if (progress_ == Progress::outside) return nullptr;
    auto answer = append(std::move(statement));
    if (then == Then::commit) send_queued(Reason::commit);
    return answer;
  }

  /// Queues a statement that only reads, also outside a transaction.
  Answer read_later(Statement statement) { return append(std::move(statement)); }

  Result<Rows> await_answer(const Answer& answer) {
    if (!answer->has_value()) send_queued(Reason::flush);
    return std::move(**answer);
  }

 protected:
  struct Trip {
    std::vector<Statement> statements;
    bool in_transaction = false;
    bool read_only = false;
    bool begins = false;
    bool commits = false;
  };
  struct Reply {
    std::vector<Rows> rows = {};  ///< of the statements before the error
    Result<void> result = {};
    bool only_last_failed = false;  ///< The transaction can continue without its last statement.
  };

  ~StatementQueue() = default;

  /// A transaction without statements sends nothing.
  Result<void> run_transaction(bool read_only, const Work& work) {
    read_only_ = read_only;
    progress_ = Progress::unsent;
    auto done = work();
    if (!done) status_ = done;
    if (progress_ == Progress::open || !queued_.empty()) send_queued(Reason::commit);
    if (progress_ == Progress::open) send_rollback();
    progress_ = Progress::outside;
    auto ended = std::exchange(status_, {});
    // A reader has seen the errors of all statements whose rows it needed.
    return read_only ? done : ended;
  }

  /// Sends BEGIN and what is queued, for a caller that goes on to use the connection directly.
  Result<void> flush_queue() {
    if (progress_ == Progress::unsent || !queued_.empty()) send_queued(Reason::flush);
    return status_;
  }

  /// Half of a packet is left for what the connection adds to the statements.
  void fit_trips_into(std::size_t packet_bytes) {
    trip_bytes_ = std::min(max_trip_bytes, packet_bytes / 2);
  }

 private:
  enum class Progress : std::uint8_t { outside, unsent, open, committed };
  enum class Reason : std::uint8_t { unqueued_statement, flush, commit };

  /// Only a single statement makes a round trip larger.
  static constexpr std::size_t max_trip_bytes = std::size_t{500} << 10U;

  virtual Reply send_trip(Trip trip) = 0;
  virtual void send_rollback() = 0;

  Answer append(Statement statement) {
    POSTRIDER_ASSERT(progress_ != Progress::committed);
    if (bytes_ > 0 && bytes_ + statement.size() > trip_bytes_) send_queued(Reason::flush);
    bytes_ += statement.size();
    queued_.push_back(std::move(statement));
    return answers_.emplace_back(std::make_shared<typename Answer::element_type>());
  }

  void send_queued(Reason reason) {
    const bool in_transaction = progress_ != Progress::outside;
    Trip trip{std::exchange(queued_, {}), in_transaction, read_only_, progress_ == Progress::unsent,
              reason == Reason::commit};
    const auto answers = std::exchange(answers_, {});
    bytes_ = 0;
    auto reply = status_ ? send_trip(std::move(trip)) : Reply{{}, status_};
    if (in_transaction && status_) {
      progress_ = reason == Reason::commit && reply.result ? Progress::committed : Progress::open;
      // Nobody may look at a queued statement, so its error must prevent the commit.
      if (reason != Reason::unqueued_statement || !reply.only_last_failed) status_ = reply.result;
    }
    for (std::size_t i = 0; i < answers.size(); ++i) {
      if (i < reply.rows.size()) {
        answers[i]->emplace(std::move(reply.rows[i]));
      } else {
        answers[i]->emplace(reply.result.error());
      }
    }
  }

  std::vector<Statement> queued_;
  std::vector<Answer> answers_;
  std::size_t bytes_ = 0;
  std::size_t trip_bytes_ = max_trip_bytes;
  Progress progress_ = Progress::outside;
  bool read_only_ = false;
  Result<void> status_;  ///< Once it is an error, the transaction sends only its rollback.
};

}  // namespace postrider::store
