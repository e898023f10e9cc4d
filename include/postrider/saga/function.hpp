#pragma once
/// \file
/// A saga as an ordinary function, which an `App` runs through crashes and deployments.
///
///     app.saga(place_order, [](postrider::SagaRun<pqxx::work>& saga, const Order& order) {
///       saga.transaction("stock", order, reserve, put_back);
///       const auto receipt = saga.step("charge", order, charge, refund);
///       if (!saga.wait<bool>("approved", 48h)) throw postrider::Refused{"not_approved"};
///       saga.pivot();
///       return receipt;
///     });
///
/// The function runs again from the top after each wait and each crash, and a finished step then
/// returns its stored result. So outside of steps, use only the input and those results. An undo
/// runs inside the call of its step. It finds the function's variables as they were before that
/// step, and gets the step's result only as its parameter.
///
/// A step throws `Refused` if it was refused, and `StepFailed` after its last attempt. If either
/// leaves the function, the finished steps are undone. Any other exception stops the saga until the
/// code is fixed.
///
/// A wait ends the function with an exception that is no `std::exception`. Catching it changes
/// nothing, because each later step throws it again. Take no step in a destructor, in a `noexcept`
/// function, or in an endless loop that catches everything.
///
/// Thread safety: several sagas run at once. Only the function's own thread can take its steps.

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <postrider/app/binding.hpp>
#include <postrider/saga/client.hpp>
#include <postrider/saga/participant.hpp>
#include <postrider/transaction.hpp>

namespace postrider {

/// A step has used up its attempts, or a child has not completed. The step is already undone.
/// An action or an undo can also throw it, to give up without a retry.
struct StepFailed : Refused {
  explicit StepFailed(std::string reason) : Refused{std::move(reason)} {}

  std::string step;
  std::string error_type;     ///< of the last attempt's exception
  std::string error_message;  ///< It is empty if `worker.keep_errors` is off.
};

struct StepOptions {
  std::vector<milliseconds> retry_delays = {std::chrono::seconds(1),  std::chrono::seconds(5),
                                            std::chrono::seconds(30), std::chrono::minutes(2),
                                            std::chrono::minutes(10), std::chrono::minutes(20),
                                            std::chrono::minutes(30)};
  /// After these, the saga is reported as undo_failed, and the undo is retried slowly.
  std::vector<milliseconds> undo_retry_delays = {std::chrono::seconds(5), std::chrono::seconds(30),
                                                 std::chrono::minutes(2), std::chrono::minutes(10)};
  /// Up to a day for each attempt of a `step`, which otherwise has nine minutes. It sets the stop
  /// token, and the attempt fails when it returns.
  std::optional<milliseconds> timeout = {};
};

struct CallOptions {
  /// The type of the undo command, which has the same payload. It can be `event_name<Release>()`.
  std::optional<std::string_view> undo = {};
  OptionalDuration timeout = {};                ///< Without one, the call waits for ever.
  std::vector<milliseconds> retry_delays = {};  ///< for sending the command again after a timeout
  std::vector<milliseconds> undo_retry_delays = StepOptions().undo_retry_delays;
};

/// The action or the undo that runs now.
struct StepAttempt {
  std::string name;
  std::string key;          ///< the idempotency key, which is the same in each attempt and the undo
  std::int64_t number = 1;  ///< An attempt that a crash has ended is not counted.
  bool is_retry = false;    ///< It has been started before, and a `step` may have had its effect.
  /// It is set at the timeout and when the app stops. Code that has taken this struct and returns
  /// after that has not finished, and runs again.
  std::stop_token stop;
};

struct SagaSignal {
  std::string name;
  std::string value;  ///< JSON

  template <class T>
  [[nodiscard]] T value_as() const {
    const RenameCheck check(RenameCheck::Rule::refuse_unless_optional);
    return decode_payload<T>(value).value();
  }
};

/// How `SagaRun` erases the types of a step. It is for this header only.
namespace saga_turns {

class Turn;
using client_parts::encode_saga_value;
using Encoded = Result<std::string>;

struct Arguments {
  void* handle;  ///< This and `tx` are null outside of a transaction.
  const Transaction* tx;
  const std::string& key;
  std::function<const StepAttempt&()> take_attempt;
  const std::string& input;
  const std::string& result;
};

struct UserCode {
  bool is_transaction = false;
  std::optional<Encoded> input = {};
  Encoded (*rename_input)(const std::string& stored) = nullptr;
  std::function<Encoded(const Arguments&)> action = {};
  std::function<void(const Arguments&)> undo = {};
};

template <class T>
T decoded([[maybe_unused]] const std::string& json,
          RenameCheck::Rule rule = RenameCheck::Rule::refuse) {
  const RenameCheck check(rule);
  if constexpr (!std::is_void_v<T>) return decode_payload<T>(json).value();
}

/// Others write signals and replies, and may both add members and leave out optional ones.
template <class T>
T decoded_answer(const std::string& json) {
  return decoded<T>(json, RenameCheck::Rule::refuse_unless_optional);
}

template <class T>
Encoded with_current_names(const std::string& json) {
  const RenameCheck check(RenameCheck::Rule::refuse);
  const auto value = decode_payload<T>(json);
  return value ? encode_saga_value(*value) : value.error();
}

/// Throws a failed result, and returns the error of a value that JSON cannot hold.
template <class T>
Encoded encoded(const Result<T>& result) {
  if constexpr (std::is_void_v<T>) {
    result.value();
    return std::string("null");
  } else {
    return encode_saga_value(result.value());
  }
}

/// Passes a transaction to its action and its undo.
template <class Handle>
struct InTransaction {
  template <class Function, class... Rest>
  static constexpr bool fits = std::is_invocable_v<Function&, Handle, const Rest&...>;

  template <class Function, class... Rest>
  static auto call(Function& function, const Arguments& given, const Rest&... rest) {
    return call_work(function, AppDriver<Handle>::handle(given.handle, *given.tx), rest...);
  }
  template <class T>
  static T result(const std::string& json) {
    return decoded<T>(json);
  }
};

/// Passes the key or the attempt. The result is optional, because the outcome can be unknown.
struct Outside {
  template <class Function, class... Rest>
  static constexpr bool fits =
      std::disjunction_v<std::is_invocable<Function&, const std::string&, const Rest&...>,
                         std::is_invocable<Function&, const StepAttempt&, const Rest&...>>;

  template <class Function, class... Rest>
  static auto call(Function& function, const Arguments& given, const Rest&... rest) {
    if constexpr (std::is_invocable_v<Function&, const std::string&, const Rest&...>) {
      return call_work(function, given.key, rest...);
    } else {
      return call_work(function, given.take_attempt(), rest...);
    }
  }
  template <class T>
  static auto result(const std::string& json) {
    return json == "null" ? std::nullopt : std::optional(decoded<T>(json));
  }
};

template <class Kind, class Value, class Undo, class... Input>
auto call_undo(Undo& undo, const Arguments& given, const Input&... input) {
  if constexpr (Kind::template fits<Undo, Input...>) {
    static_assert(std::is_void_v<Value> || std::is_empty_v<Undo> || std::is_pointer_v<Undo>,
                  "POSTRIDER: an undo with captures must take its action's result as its last "
                  "parameter (a std::optional for a `step`). It runs before the step returns, so a "
                  "captured variable never has that result.");
    return Kind::call(undo, given, input...);
  } else if constexpr (std::is_void_v<Value>) {
    static_assert(Kind::template fits<Undo, Input...>,
                  "POSTRIDER: the undo of an action without a result takes what the action takes.");
    return Result<void>();
  } else {
    const auto result = Kind::template result<Value>(given.result);
    static_assert(
        Kind::template fits<Undo, Input..., decltype(result)>,
        "POSTRIDER: an undo takes what its action takes, and then perhaps the result. "
        "For a `step` that is a std::optional, which is empty if the outcome is unknown.");
    return Kind::call(undo, given, input..., result);
  }
}

template <class Tx, bool = app_parts::HasDriver<Tx&>>
struct HandleOf : std::type_identity<Tx&> {};
template <class Tx>
struct HandleOf<Tx, false> : std::type_identity<std::remove_pointer_t<Tx>*> {};
template <>
struct HandleOf<Transaction, false> : std::type_identity<const Transaction&> {};

app_parts::SagaBinding make_binding(
    const UntypedSaga& saga, const AppConnector& connector,
    std::function<Encoded(Turn& turn, const std::string& input)> function);

}  // namespace saga_turns

/// The steps that need no transaction of the application. Each step has a name of its own, of 1 to
/// 200 bytes. A duration can have ten years, and a negative one has already passed.
class SagaSteps {
 public:
  explicit SagaSteps(saga_turns::Turn& turn) : turn_(turn) {}
  SagaSteps(const SagaSteps&) = delete;
  SagaSteps& operator=(const SagaSteps&) = delete;

  [[nodiscard]] std::string id() const;
  [[nodiscard]] std::string key() const;
  /// Returns the version with which this saga has started.
  [[nodiscard]] std::int64_t version() const;
  /// Errors: `invalid_argument` outside of an action or an undo.
  [[nodiscard]] const StepAttempt& current_step() const;

  /// Runs `action(key, input)` at least once, for another system, and returns its result. `key` is
  /// the idempotency key as a string, or the whole `StepAttempt`. The action throws `Refused` if it
  /// has done nothing. After any other exception or a failed `Result`, it is retried.
  ///
  /// `undo(key, input)` can also take the result, as a `std::optional` that is empty if the outcome
  /// is unknown. Pass `nullptr` if there is nothing to undo.
  template <class Input, class Action, class Undo = std::nullptr_t>
  requires(!saga_turns::Outside::fits<Input>) auto step(const std::string& name, const Input& input,
                                                        Action action, Undo undo = {},
                                                        const StepOptions& options = {}) {
    return run<saga_turns::Outside>(name, action, undo, options, input);
  }
  /// The same without an input.
  template <class Action, class Undo = std::nullptr_t>
  requires saga_turns::Outside::fits<Action>
  auto step(const std::string& name, Action action, Undo undo = {},
            const StepOptions& options = {}) {
    return run<saga_turns::Outside>(name, action, undo, options);
  }

  /// Sends a command to a participant, such as a handler of `App::command`, and returns its reply.
  template <class Reply = void, IntegrationEvent Command>
  Reply call(const std::string& name, const Command& command, const CallOptions& options = {}) {
    return call<Reply>(name, std::string(event_name<Command>()), command, options);
  }
  template <class Reply = void, class Payload>
  Reply call(const std::string& name, const std::string& type, const Payload& payload,
             const CallOptions& options = {}) {
    return saga_turns::decoded_answer<Reply>(
        run_call(name, type, saga_turns::encode_saga_value(payload), options));
  }

  /// Waits without a thread or a connection.
  void sleep(const std::string& name, SaturatedDuration duration);

  /// Returns the value of the next signal with this name, which is also the name of the step.
  template <class T = void>
  T wait(const std::string& signal) {
    // An operator can end the wait without a signal.
    const auto received = wait_any(signal, {signal});
    return saga_turns::decoded_answer<T>(received ? received->value : "null");
  }
  /// Returns a `std::optional<T>`, which is empty after the timeout. `wait<bool>` returns a plain
  /// false then, so that an `if` cannot mistake a rejection for an approval.
  template <class T = bool>
  [[nodiscard]] auto wait(const std::string& signal, SaturatedDuration timeout) {
    const auto received = wait_any(signal, {signal}, timeout);
    if constexpr (std::same_as<T, bool>) {
      return received && saga_turns::decoded_answer<T>(received->value);
    } else {
      return received ? std::optional<T>(saga_turns::decoded_answer<T>(received->value))
                      : std::nullopt;
    }
  }
  /// Returns the first of 1 to 100 signals, or nothing after the timeout.
  std::optional<SagaSignal> wait_any(const std::string& name,
                                     const std::vector<std::string>& signal_names,
                                     OptionalDuration timeout = {});

  /// Runs a child saga for each input at the same time, and returns their results in order. If one
  /// does not complete, the others are compensated, and the step throws `StepFailed`.
  template <class Input, class Output>
  std::vector<Output> map(const std::string& name, const SagaType<Input, Output>& saga,
                          const std::vector<std::type_identity_t<Input>>& inputs) {
    std::vector<saga_turns::Encoded> texts;
    for (const auto& input : inputs)
      texts.push_back(saga_turns::encode_saga_value<Input>(input));
    std::vector<Output> results;
    for (const auto& result : run_children(name, saga, texts))
      results.push_back(saga_turns::decoded<Output>(result));
    return results;
  }
  template <class Input, class Output>
  Output child(const std::string& name, const SagaType<Input, Output>& saga,
               const std::type_identity_t<Input>& input) {
    const auto results = run_children(name, saga, {saga_turns::encode_saga_value(input)});
    return saga_turns::decoded<Output>(results.empty() ? "null" : results.front());
  }

  /// From here on, nothing is undone or cancelled, and steps are retried without end.
  void pivot();

  /// Returns false if the saga has passed this place under older code, and otherwise true.
  [[nodiscard]] bool patched(const std::string& patch);
  /// Takes the place of `patched` once no saga needs the old steps.
  void deprecate_patch(const std::string& patch);

 protected:
  ~SagaSteps() = default;

  template <class Kind, class Action, class Undo, class... Input>
  auto run(const std::string& name, Action& action, Undo& undo, const StepOptions& options,
           const Input&... input) {
    using client_parts::SagaValue;
    using saga_turns::Arguments;
    using saga_turns::decoded;
    static_assert(Kind::template fits<Action, SagaValue<Input>...>,
                  "POSTRIDER: an action takes the saga's transaction, or for a `step` its key as a "
                  "const std::string&, and then the step's input.");
    const auto act = [&](const Arguments& given) {
      return Kind::call(action, given, decoded<SagaValue<Input>>(given.input)...);
    };
    using Value = SagaValue<std::remove_cvref_t<decltype(act(std::declval<Arguments>()).value())>>;
    saga_turns::UserCode code{!std::same_as<Kind, saga_turns::Outside>,
                              saga_turns::encode_saga_value(input)...,
                              saga_turns::with_current_names<SagaValue<Input>>...};
    code.action = [&](const Arguments& given) { return saga_turns::encoded(act(given)); };
    if constexpr (!std::is_null_pointer_v<Undo>) {
      code.undo = [&](const Arguments& given) {
        const auto done = saga_turns::call_undo<Kind, Value>(
            undo, given, decoded<SagaValue<Input>>(given.input)...);
        static_assert(std::same_as<decltype(done), const Result<void>>,
                      "POSTRIDER: an undo returns nothing or a Result<void>. Throw if it fails.");
        done.value();
      };
    }
    return decoded<Value>(run_code(name, code, options));
  }

 private:
  std::string run_code(const std::string& name, const saga_turns::UserCode& code,
                       const StepOptions& options);
  std::string run_call(const std::string& name, const std::string& type,
                       const saga_turns::Encoded& payload, const CallOptions& options);
  std::vector<std::string> run_children(const std::string& name, const UntypedSaga& saga,
                                        const std::vector<saga_turns::Encoded>& inputs);

  saga_turns::Turn& turn_;
};

/// What a saga's function gets. `Tx` is `pqxx::work`, `PGconn*`, `sqlite3*`, `MYSQL*`, or
/// `Transaction` for any database. Ownership: it is valid until the function ends.
template <class Tx = Transaction>
class SagaRun final : public SagaSteps {
 public:
  using Handle = typename saga_turns::HandleOf<Tx>::type;
  static_assert(app_parts::HasDriver<Handle>,
                "POSTRIDER: a SagaRun is for PGconn*, sqlite3*, MYSQL*, postrider::Transaction, or "
                "pqxx::work with <postrider/app/pqxx.hpp>.");
  using SagaSteps::SagaSteps;

  /// Runs `action(tx, input)` in a transaction that also stores the step, so it takes effect once.
  /// So does `undo(tx, input)`, which can also take the action's result. Both must throw if a
  /// statement fails, and leave the commit to the app. Errors are handled as for a `step`.
  template <class Input, class Action, class Undo = std::nullptr_t>
  requires(!std::is_invocable_v<Input&, Handle>) auto transaction(const std::string& name,
                                                                  const Input& input, Action action,
                                                                  Undo undo = {},
                                                                  const StepOptions& options = {}) {
    return run<saga_turns::InTransaction<Handle>>(name, action, undo, options, input);
  }
  /// The same without an input.
  template <std::invocable<Handle> Action, class Undo = std::nullptr_t>
  auto transaction(const std::string& name, Action action, Undo undo = {},
                   const StepOptions& options = {}) {
    return run<saga_turns::InTransaction<Handle>>(name, action, undo, options);
  }
};

namespace saga_turns {

template <class Function>
struct RunOf : std::type_identity<SagaRun<>> {};
template <handler_parts::HasSignature Function>
struct RunOf<Function> : RunOf<app_parts::Taken<Function>> {};
template <class Tx, class... Rest>
struct RunOf<handler_parts::Parameters<SagaRun<Tx>&, Rest...>> : std::type_identity<SagaRun<Tx>> {};

}  // namespace saga_turns

/// Erases the types of a function for `App::saga`.
template <class Input, class Output, class Function>
app_parts::SagaBinding bind_saga(const SagaType<Input, Output>& saga, Function function) {
  using Run = typename saga_turns::RunOf<Function>::type;
  static_assert(std::is_invocable_v<const Function&, Run&, Input>,
                "POSTRIDER: a saga's function takes a postrider::SagaRun<Tx>& and the input of its "
                "SagaType. Several threads call it at once, so it cannot be `mutable`.");
  using Returned = std::invoke_result_t<const Function&, Run&, Input>;
  static_assert(std::same_as<Output, JsonText> || std::convertible_to<Returned, Output>,
                "POSTRIDER: the function returns another result than its SagaType has.");
  return saga_turns::make_binding(
      saga, AppDriver<typename Run::Handle>::connector,
      [shared = std::make_shared<const Function>(std::move(function))](saga_turns::Turn& turn,
                                                                       const std::string& input) {
        Run run(turn);
        return saga_turns::encoded(
            call_work([&]() -> std::conditional_t<std::same_as<Output, JsonText>,
                                                  std::remove_cvref_t<Returned>, Output> {
              return (*shared)(run, saga_turns::decoded<Input>(input));
            }));
      });
}

}  // namespace postrider
