#pragma once
/// \file
/// An orchestrator and its participants on one real database. The test is the transport: it reads
/// the outbox and decides what arrives, when, and how often.

#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include <postrider/relay.hpp>
#include <postrider/saga.hpp>
#include <postrider/saga/operations.hpp>
#include <postrider/saga/participant.hpp>
#include <postrider/testing/manual_clock.hpp>

#include "features/sagas/saga_database.hpp"

namespace postrider::testing {

using namespace std::chrono_literals;

struct Cart {
  std::string id;
  std::int64_t sum = 0;
};
POSTRIDER_EVENT(Cart, "cart.placed", id, sum)
struct Do {};
POSTRIDER_EVENT(Do, "do")
struct Undo {};
POSTRIDER_EVENT(Undo, "undo")
struct Ask {};
POSTRIDER_EVENT(Ask, "ask")
struct Funded {
  std::string id;
};
POSTRIDER_EVENT(Funded, "funded", id)
struct Amount {
  std::int64_t amount = 0;
};
POSTRIDER_STRUCT(Amount, amount)

template <class Command>
Command plain(const Cart& /*cart*/) {
  return {};
}

/// Times out after 10 s and is repeated once, 1 s later. Adds its reply to the sum.
inline auto action(const std::string& name) {
  return step<Cart>(name).send(plain<Do>).timeout(10s).retry({1s}).on<Amount>(
      [](Cart& cart, const Amount& reply) { cart.sum += reply.amount; });
}
inline auto undoable(const std::string& name) {
  return action(name).undo(plain<Undo>).undo_retry({5s, 20s});
}
inline auto funded(const std::string& name) {
  return step<Cart>(name).await<Funded>(&Funded::id);
}
inline auto cart_saga(std::int64_t version = 1) {
  return saga<Cart>("cart", version).key(&Cart::id).started_by<Cart>(std::identity());
}
/// a, b, the pivot p, then r.
inline Saga<Cart> four_steps(milliseconds deadline = {}) {
  return cart_saga()
      .deadline(deadline)
      .then(undoable("a"))
      .then(undoable("b"))
      .pivot(action("p"))
      .retriable(action("r"))
      .build();
}

inline const SagaReply success{AnswerKind::ok, "", R"({"amount":1})"};
inline const SagaReply refusal{AnswerKind::refused, "declined"};
inline const SagaReply doubt{AnswerKind::unknown, "http_500"};

template <class T>
T must(Result<T> result) {
  if (!result) throw std::runtime_error(describe(result.error()));
  if constexpr (!std::is_void_v<T>) return std::move(result).value();
}

/// Runs `work` in a transaction, again after a deadlock, and returns its result.
template <class Work, class Returned = std::invoke_result_t<Work, const SagaTransaction&>>
Returned within(SagaConnection& store, const Work& work) {
  for (int attempt = 1;; ++attempt) {
    std::optional<Returned> result;
    const auto done =
        store.transact(Deadline::after(60s), [&](const SagaTransaction& tx) -> Result<void> {
          result.emplace(work(tx));
          return result->ok() ? Result<void>() : result->error();
        });
    if (done) return *result;
    if (done.error().code != ErrorCode::conflict || attempt == 100) return done.error();
  }
}

class SagaSuite : public ::testing::Test {
 protected:
  using Tx = const SagaTransaction&;

  void SetUp() override;
  static void TearDownTestSuite() { database_ = {}; }

  /// A new process of the orchestrator, with these definitions.
  void deploy(const std::vector<SagaDefinition>& definitions);
  /// Deploys and starts; the functions below are about that instance.
  void start(const Saga<Cart>& definition, const std::string& key = "1");

  Event with_id(const NewEvent& event);
  template <IntegrationEvent T>
  Event event(const T& content) {
    return with_id(must(make_event(content)));
  }
  Result<SagaResult> handle(const Event& message);
  /// To the step's latest command.
  Event reply_to(const std::string& step, const SagaReply& content = success);
  SagaResult reply(const std::string& step, const SagaReply& content = success) {
    return must(handle(reply_to(step, content)));
  }
  /// Answers the steps with these one-letter names in turn.
  void succeed(std::string_view steps);
  /// Moves the clock, and delivers every timer at its time, stale ones too.
  void advance(milliseconds duration);
  /// The test is the transport, and has taken each command at once.
  void mark_commands_as_sent();
  /// Instead of the test as the transport: one pass of a real relay, which retries once after 1 s.
  PassReport relay_pass(std::unique_ptr<Publisher> to, const std::vector<std::string>& types);
  /// Everything to the orchestrator.
  PassReport relay_pass();
  Result<SagaDetail> intervene(SagaAction what, const std::string& step = {});

  /// A participant that notes its effect, then answers `content`.
  static Result<void> participate(Tx tx, const Event& command, const SagaReply& content);
  static Result<void> note_effect(Tx tx, const std::string& what);
  /// The reply that it writes: "ok", "refused undone".
  std::string served(const Event& command, const SagaReply& content = success);

  const std::vector<Event>& outbox();
  std::vector<Event> events(const std::string& type);
  Event command(const std::string& step);
  /// "do a, undo a": the commands of the instance, and what took effect at the participants.
  std::string sent();
  std::string effects();
  SagaDetail show();
  std::string_view state() { return to_string(show().instance.state); }
  std::vector<SagaInstance> list(const SagaFilter& filter = {});
  std::vector<SqlRow> sql(const SqlCall& call);

  static inline SagaDatabase database_;
  std::unique_ptr<ApplicationConnection> connection_;
  ManualClock clock_;
  Sagas sagas_{clock_};
  SagaOperations operations_{clock_};
  std::string id_;

 private:
  std::unique_ptr<Random> random_ = seeded_random(1);
  IdGenerator ids_{clock_, *random_};
  std::vector<Event> outbox_;
  std::multimap<Timestamp, Event> timers_;
  std::int64_t last_seq_ = 0;
};

}  // namespace postrider::testing
