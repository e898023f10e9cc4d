#pragma once
/// \file
/// The participant's side of a saga. The effect, the barrier and the reply are written in one
/// transaction of the participant's database.
///
/// The barrier is one row per (saga, step). It makes every order of arrival safe:
///
///     row       action                    undo                   question
///     none      runs the handler          ok, handler not run    refused, and bars the action
///     done      the stored reply          runs the handler       the stored reply
///     refused   the stored reply          ok, handler not run    the stored reply
///     undone    refused                   ok, handler not run    refused
///
/// A refusal of an earlier round counts as no row.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include <postrider/client.hpp>
#include <postrider/saga/protocol.hpp>
#include <postrider/saga/store.hpp>
#include <postrider/typed_event.hpp>

namespace postrider {

enum class CommandKind : std::uint8_t { action, undo, question };

/// Passes `command` through the barrier, calls `handler` if it has to run, and writes the reply to
/// the outbox. What the handler wrote is rolled back unless it answers ok.
///
/// Blocking: until other transactions on the same step have ended.
/// Errors: `invalid_argument` without the headers of a saga; the handler's; the database's. After
///   an error or an exception of the handler, roll back: to the saga the outcome is unknown.
Result<void> answer_command(const SagaTransaction& transaction, const Event& command,
                            CommandKind kind, const std::function<Result<SagaReply>()>& handler);

/// The error for a command that has no handler.
[[nodiscard]] Error unknown_command(const Event& command);

/// A success without content.
struct Succeeded {};
POSTRIDER_STRUCT(Succeeded)

/// A business failure. `code` is shown to operators: a word such as "out_of_stock".
struct Refused {
  std::string code;
};

/// What a handler returns: a `Reply`, `Refused`, or an `Error` when the outcome is unknown.
template <DescribedStruct Reply = Succeeded>
class [[nodiscard]] StepAnswer {
 public:
  // NOLINTBEGIN(google-explicit-constructor)
  StepAnswer(const Reply& reply) : reply_(encode(reply)) {}
  StepAnswer(Refused refused) : reply_(SagaReply{AnswerKind::refused, std::move(refused.code)}) {}
  StepAnswer(Error error) : reply_(std::move(error)) {}
  // NOLINTEND(google-explicit-constructor)

  Result<SagaReply> reply() && { return std::move(reply_); }

 private:
  static Result<SagaReply> encode(const Reply& reply) {
    const auto fields = FieldCodec<Reply>::write(reply);
    if (!fields) return fields.error();
    auto payload = json_codec().encode(*fields);
    if (!payload) return payload.error();
    return SagaReply{AnswerKind::ok, "", std::move(payload).value()};
  }

  Result<SagaReply> reply_;
};

/// Typed handlers behind the barrier. `Handle` is `sqlite3*`, `PGconn*`, `MYSQL*` or `pqxx::work&`;
/// a handler is `StepAnswer<Reply>(Handle, const Command&)`.
///
/// Thread safety: once the handlers are set, any thread, each with a connection of its own.
template <class Handle>
class Participant {
 public:
  explicit Participant(SchemaNames names = {}) : names_(std::move(names)) {}

  template <IntegrationEvent Command, class Handler>
  Participant& on(Handler handler) {
    return bind<Command>(CommandKind::action, std::move(handler));
  }

  /// The handler runs only if the action of the same step took effect.
  template <IntegrationEvent Command, class Handler>
  Participant& undo(Handler handler) {
    return bind<Command>(CommandKind::undo, std::move(handler));
  }

  /// Lets the barrier answer the question that a step declares with `ask`.
  template <IntegrationEvent Question>
  Participant& answers() {
    bindings_[std::string(event_name<Question>())] = {CommandKind::question, nullptr};
    return *this;
  }

  /// Handles `command` in the transaction that is open on `connection`; see `answer_command`.
  /// Errors: also `not_found` for a type without a handler.
  Result<void> handle(Handle connection, const Event& command) const {
    const auto found = bindings_.find(command.type);
    if (found == bindings_.end()) return unknown_command(command);
    return answer_command(Transaction(connection, {names_}), command, found->second.kind,
                          [&] { return found->second.run(connection, command); });
  }

 private:
  struct Binding {
    CommandKind kind = CommandKind::action;
    std::function<Result<SagaReply>(Handle, const Event&)> run;
  };

  template <class Command, class Handler>
  Participant& bind(CommandKind kind, Handler handler) {
    const auto run = [handler](Handle connection, const Event& event) -> Result<SagaReply> {
      const auto command = decode_event<Command>(event.type, event.payload);
      if (!command) return command.error();
      return std::invoke(handler, connection, *command).reply();
    };
    bindings_[std::string(event_name<Command>())] = {kind, run};
    return *this;
  }

  SchemaNames names_;
  std::map<std::string, Binding> bindings_;
};

}  // namespace postrider
