#pragma once
/// \file
/// How `App` reads the parameters of a handler and erases their types. It is for `App` only.

#include <concepts>
#include <functional>
#include <memory>
#include <postrider/app/driver.hpp>
#include <postrider/handlers.hpp>
#include <postrider/notice.hpp>
#include <postrider/saga/participant.hpp>
#include <postrider/transaction.hpp>
#include <type_traits>
#include <utility>

namespace postrider::app_parts {

class State;

using handler_parts::Parameters;

template <class Function>
using Taken = typename handler_parts::Signature<Function>::Taken;
template <class Function>
using Returned = typename handler_parts::Signature<Function>::Returned;

template <class Handle>
concept HasDriver = requires {
  AppDriver<Handle>::connector;
};

/// Whether the first parameter is a transaction.
template <class Given>
inline constexpr bool is_transactional = false;
template <class First, class... Rest>
inline constexpr bool is_transactional<Parameters<First, Rest...>> = HasDriver<First>;

/// Without its `AppDriver`, a library's transaction would be taken for an injected service.
template <class P>
concept LooksLikeTransaction = HasDriver<P> || std::same_as<std::remove_cvref_t<P>, Transaction> ||
    requires(std::remove_cvref_t<P>& handle) {
  handle.commit();
};

/// An app injects no services, so such a first parameter can only be meant as a connection.
template <class P>
concept LooksLikeConnection = !LooksLikeTransaction<P> && !handler_parts::is_payload<P> &&
                              (handler_parts::is_service<P> || std::is_pointer_v<P>);
template <class Given>
inline constexpr bool has_unknown_connection = false;
template <class First, class... Rest>
inline constexpr bool has_unknown_connection<Parameters<First, Rest...>> =
    LooksLikeConnection<First>;

// Each check returns false after its one message, so that no error about internals follows.

template <class... P>
constexpr bool check_job(Parameters<P...> /*taken*/) {
  constexpr bool has_transaction = is_transactional<Parameters<P...>>;
  constexpr bool is_misplaced =
      !has_transaction && ((LooksLikeTransaction<P> && !handler_parts::is_payload<P>) || ...);
  static_assert(!is_misplaced,
                "POSTRIDER: a job's transaction is its first parameter. For pqxx::work&, include "
                "<postrider/app/pqxx.hpp> instead of <postrider/pqxx.hpp>. For another type, "
                "specialize postrider::AppDriver.");
  constexpr bool is_unknown = !is_misplaced && has_unknown_connection<Parameters<P...>>;
  static_assert(!is_unknown,
                "POSTRIDER: the app does not know the type of the first parameter. For a "
                "connection, specialize postrider::AppDriver, or capture your pool and call "
                "postrider::claim. For a payload, use POSTRIDER_STRUCT and a const reference.");
  constexpr bool finishes_late = has_transaction && Parameters<P...>::has_completion;
  static_assert(!finishes_late,
                "POSTRIDER: a handler cannot take both a transaction and a Completion, because the "
                "transaction commits when the handler returns.");
  return !is_misplaced && !is_unknown && !finishes_late;
}

template <class Function>
constexpr bool check_transaction() {
  static_assert(is_transactional<Taken<Function>>,
                "POSTRIDER: the first parameter is the transaction: PGconn*, sqlite3*, MYSQL*, "
                "const postrider::Transaction&, or pqxx::work& with <postrider/app/pqxx.hpp>. "
                "For another type, specialize postrider::AppDriver.");
  static_assert(!CoroutineResult<Returned<Function>>,
                "POSTRIDER: a function with a transaction cannot be a coroutine, because the "
                "commit would not wait for it. Pass an ordinary function, or use "
                "postrider::Statements with your asynchronous driver.");
  return is_transactional<Taken<Function>> && !CoroutineResult<Returned<Function>>;
}

template <class Function>
constexpr bool check_event_handler() {
  if constexpr (check_transaction<Function>()) {
    constexpr bool fits = Taken<Function>::count >= 2 && !Taken<Function>::has_completion;
    static_assert(fits,
                  "POSTRIDER: this handler takes a transaction, the payload, and optionally the "
                  "const postrider::Event&. For asynchronous work, let it enqueue a job.");
    return fits;
  }
  return false;
}

/// False if the handler takes another variant, or a single event.
template <class Events, class... P>
constexpr bool takes_variant(Parameters<P...> /*taken*/) {
  return ((std::same_as<std::remove_cvref_t<P>, Events> ||
           !(EventVariant<std::remove_cvref_t<P>> || DescribedStruct<std::remove_cvref_t<P>>)) &&
          ...);
}

template <class Handle, class... Rest>
AppDriver<Handle> driver_in(Parameters<Handle, Rest...>);
template <class Function>
using DriverOf = decltype(driver_in(Taken<Function>()));

template <class Handle, class Payload, class... Rest>
std::remove_cvref_t<Payload> payload_in(Parameters<Handle, Payload, Rest...>);
template <class Function>
using PayloadOf = decltype(payload_in(Taken<Function>()));

/// What an event causes in a transaction, which commits if the outcome is `done`.
struct Effect {
  AppConnector connector;
  std::function<JobOutcome(void* handle, const Transaction& tx, const Event& event)> apply;
};

/// What an app gives to a saga that is a function.
struct SagaHost {
  /// Runs one transaction, without a guard or a receipt. `stop` ends a query that blocks, and
  /// `is_lost` says whether the database is the cause of what it throws.
  std::function<void(const AppConnection::Work& work, const std::stop_token& stop, bool& is_lost)>
      transact;
  std::function<void(Severity, std::string_view kind,
                     const std::vector<std::pair<std::string, std::string>>& fields)>
      log;
  bool keeps_errors = true;
  /// Runs the user's code of a step inside the app's middleware.
  std::function<void(std::string_view step, const std::function<void()>& code)> around_step;
};

struct SagaBinding {
  JobDefinition job;
  Effect store_reply;  ///< Its connector is also that of the saga.
  std::function<JobOutcome(const SagaHost&, Attempt&, const Event&)> run;
};

/// Applies `effect` together with the job's receipt, unless that exists.
[[nodiscard]] JobOutcome apply_once(State& state, Attempt& attempt, const Event& event,
                                    const Effect& effect);

/// Returns a function for `Handlers`, which supplies the parameters after the transaction.
template <class Function, class Handle, class... Rest>
auto in_transaction(State& state, Function function, Parameters<Handle, Rest...> /*taken*/) {
  return [&state, handler = std::move(function)](Attempt& attempt, const Event& event,
                                                 Rest... rest) -> JobOutcome {
    const auto apply = [&](void* open, const Transaction& tx, const Event&) {
      auto outcome = handler_parts::outcome_of_call<Returned<Function>>(
          [&] { return handler(AppDriver<Handle>::handle(open, tx), rest...); });
      return handler_parts::unless_stopped<Returned<Function>>(attempt, std::move(outcome));
    };
    return apply_once(state, attempt, event, {AppDriver<Handle>::connector, apply});
  };
}

/// Decodes the payload and gives `finish` the call of the handler, which it need not make.
template <class Function, class Finish>
Effect effect_of(Function function, Finish finish) {
  using Driver = DriverOf<Function>;
  using Payload = PayloadOf<Function>;
  auto apply = [handler = std::make_shared<const Function>(std::move(function)), finish](
                   void* open, const Transaction& tx, const Event& event) -> JobOutcome {
    const auto call_with = [&](const auto&... arguments) {
      return finish(tx, event, [&] { return (*handler)(Driver::handle(open, tx), arguments...); });
    };
    if constexpr (std::same_as<Payload, Event>) {
      return call_with(event);
    } else {
      const auto payload = decode_handled_payload<Payload>(event.payload);
      if (!payload) return handler_parts::undecodable(payload.error());
      if constexpr (Taken<Function>::count == 2) {
        return call_with(*payload);
      } else {
        return call_with(*payload, event);
      }
    }
  };
  return {Driver::connector, std::move(apply)};
}

template <class Function>
Effect message_effect(Function function) {
  return effect_of(std::move(function), [](const Transaction&, const Event&, const auto& call) {
    return handler_parts::outcome_of_call<Returned<Function>>(call);
  });
}

template <class Call>
Result<SagaReply> reply_of(const Call& call) {
  try {
    if constexpr (std::is_void_v<decltype(call())>) {
      call();
      return SagaReply{AnswerKind::ok};
    } else {
      return call().reply();
    }
  } catch (const Refused& refused) {  // The steps of a saga refuse in this way.
    return SagaReply{AnswerKind::refused, refused.code};
  }
}

template <class Function>
Effect command_effect(CommandKind kind, Function function) {
  return effect_of(std::move(function),
                   [kind](const Transaction& tx, const Event& event, const auto& call) {
                     answer_command(tx, event, kind, [&] { return reply_of(call); }).value();
                     return JobOutcome::done();
                   });
}

}  // namespace postrider::app_parts
