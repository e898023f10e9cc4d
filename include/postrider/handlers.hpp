#pragma once
/// \file
/// C++ functions as handlers of jobs, bound by the job's name.
///
///     Handlers handlers;
///     handlers.inject<Mailer>(mailer);
///     handlers.bind("ship_order", [](const OrderPlaced& order, Attempt& attempt) { … });
///     handlers.bind("send_mail", [](const OrderPlaced& order, Mailer& mailer, LastAttempt last) {
///       if (!mailer.send(order)) throw RetryableError("mailer_busy");
///     });
///
/// A handler asks for what it needs by the types of its parameters, in any order:
///   - `const Event&`, or the payload as `JsonText` or as a type described by POSTRIDER_EVENT or
///     POSTRIDER_STRUCT, or as a `std::variant` of events, which is decoded before the call;
///   - `DeliveryId`, `EventId`, `DispatchId`, `LastAttempt`, `std::stop_token`, `Attempt&`;
///   - a `Completion`, with which it finishes later instead of returning a result;
///   - a service, by reference: any other class, given to `inject`. An `App` injects none, so
///     capture it there. Its handlers may take a transaction first; see postrider/app.hpp.
/// Anything else does not compile, unless it has a default argument and stands behind all others.
///
/// It returns nothing (done), the job's result as a described struct or `JsonText`, a `JobOutcome`,
/// or a `Result<void>`: an error of disposition `retry` or `in_doubt` is a retry, any other one is
/// final. If it has taken its stop token and returns after that was set, only a `JobOutcome`
/// completes the job. Any other success counts as `JobOutcome::cancelled()`.
///
/// What it throws: `RetryableError` is a retry, and an `Exception` counts like its error. Anything
/// else has the code handler_error. An `App` retries that, and a bare `Worker` does not. The
/// exception's type and its `what()` are stored with the failure for operators. Only the type is
/// logged.

#include <chrono>
#include <concepts>
#include <cstddef>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <typeindex>
#include <utility>
#include <vector>

#include <postrider/attempt.hpp>
#include <postrider/clock.hpp>
#include <postrider/codec.hpp>
#include <postrider/completion.hpp>
#include <postrider/event.hpp>
#include <postrider/ids.hpp>
#include <postrider/job.hpp>
#include <postrider/result.hpp>
#include <postrider/route.hpp>
#include <postrider/typed_event.hpp>

namespace postrider {

template <JobPayload Payload>
class JobType;

/// Thrown by a handler whose work may succeed later.
class RetryableError : public std::exception {
 public:
  /// The code is a short snake_case word without data of anybody. Without a delay the route's own
  /// retry delays count.
  explicit RetryableError(std::string code, OptionalDuration delay = std::nullopt)
      : code_(std::move(code)), delay_(delay) {}

  [[nodiscard]] const std::string& code() const noexcept { return code_; }
  [[nodiscard]] std::optional<milliseconds> delay() const noexcept { return delay_; }
  [[nodiscard]] const char* what() const noexcept override { return code_.c_str(); }

 private:
  std::string code_;
  std::optional<milliseconds> delay_;
};

/// What an exception of a handler means, by the rules above.
[[nodiscard]] JobOutcome job_outcome_of(const std::exception_ptr& thrown);
/// What the result of a handler means, by the rules above.
[[nodiscard]] JobOutcome job_outcome_of(const Result<void>& result);

/// Objects that handlers ask for by type. Borrowed; they must outlive every call.
class InjectedServices {
 public:
  template <class Service>
  void add(Service& service) {
    Entry entry;
    entry.readable = std::addressof(service);
    if constexpr (!std::is_const_v<Service>) entry.writable = std::addressof(service);
    entries_.insert_or_assign(typeid(Service), entry);
  }
  /// Whether a `Service&`, const or not, can be given.
  template <class Service>
  [[nodiscard]] bool has() const {
    const auto found = entries_.find(typeid(Service));
    if (found == entries_.end()) return false;
    return std::is_const_v<Service> || found->second.writable != nullptr;
  }
  /// Requires: `has<Service>()`.
  template <class Service>
  [[nodiscard]] Service& get() const {
    const auto& entry = entries_.at(typeid(Service));
    if constexpr (std::is_const_v<Service>) {
      return *static_cast<Service*>(entry.readable);
    } else {
      return *static_cast<Service*>(entry.writable);
    }
  }

 private:
  struct Entry {
    const void* readable = nullptr;
    void* writable = nullptr;  // null: it was given as const
  };
  std::map<std::type_index, Entry> entries_;
};

/// What the arguments of one call are made of. `task.event` is there.
struct HandlerCall {
  const Task& task;
  Attempt& attempt;
  const InjectedServices& services;
  const Codec& codec;
  const Completion* completion = nullptr;  ///< set if the handler takes one
};

/// How the parameters of handlers are told apart. For `Handlers::bind` only.
namespace handler_parts {

template <class T>
struct IsScalar : std::bool_constant<std::same_as<T, Uuid>> {};
template <class T, class Tag>
struct IsScalar<Named<T, Tag>> : std::true_type {};
template <class... T>
struct IsScalar<std::basic_string<T...>> : std::true_type {};
template <class... T>
struct IsScalar<std::basic_string_view<T...>> : std::true_type {};
template <class... T>
struct IsScalar<std::chrono::time_point<T...>> : std::true_type {};
template <class T, class Period>
struct IsScalar<std::chrono::duration<T, Period>> : std::true_type {};
template <class T>
struct IsScalar<std::optional<T>> : std::true_type {};

/// Everything that comes with the task.
template <class T>
inline constexpr bool is_of_task =
    std::same_as<T, Event> || IntegrationEvent<T> || EventVariant<T> || std::same_as<T, JsonText> ||
    std::same_as<T, DeliveryId> || std::same_as<T, EventId> || std::same_as<T, DispatchId> ||
    std::same_as<T, LastAttempt> || std::same_as<T, std::stop_token> || std::same_as<T, Completion>;

template <class P>
inline constexpr bool is_read_only =
    !std::is_reference_v<P> ||
    (std::is_lvalue_reference_v<P> && std::is_const_v<std::remove_reference_t<P>>);

template <class P>
inline constexpr bool is_attempt = std::same_as<P, Attempt&>;

template <class P>
inline constexpr bool is_service =
    std::is_lvalue_reference_v<P>&& std::is_class_v<std::remove_reference_t<P>> &&
    !is_of_task<std::remove_cvref_t<P>> && !std::same_as<std::remove_cvref_t<P>, Attempt> &&
    !IsScalar<std::remove_cvref_t<P>>::value;

/// A struct that is no event can be a service too. It is the payload unless it was injected.
template <class P>
inline constexpr bool is_payload = (JobPayload<std::remove_cvref_t<P>> && is_read_only<P>);

template <class P>
inline constexpr bool is_known = (is_of_task<std::remove_cvref_t<P>> && is_read_only<P>) ||
                                 is_payload<P> || is_attempt<P> || is_service<P>;

/// Its own template, so that the compiler names the parameter.
template <class P>
struct CheckParameter {
  static_assert(is_known<P>,
                "POSTRIDER: a handler cannot ask for this parameter. Take the event as `const "
                "Event&` or as a type described by POSTRIDER_EVENT, DeliveryId, EventId, "
                "DispatchId, LastAttempt, Attempt&, std::stop_token, or an injected service by "
                "reference. Other scalars are no part of a task.");
};

template <class... P>
struct Parameters {
  static constexpr std::size_t count = sizeof...(P);
  static constexpr bool has_completion = (std::same_as<std::remove_cvref_t<P>, Completion> || ...);
};

template <class Function>
struct Signature {};
template <class R, class... P>
struct Signature<R(P...)> {
  using Returned = R;
  using Taken = Parameters<P...>;
};
template <class R, class... P>
struct Signature<R (*)(P...)> : Signature<R(P...)> {};
template <class R, class... P>
struct Signature<R (*)(P...) noexcept> : Signature<R(P...)> {};
template <class R, class C, class... P>
struct Signature<R (C::*)(P...)> : Signature<R(P...)> {};
template <class R, class C, class... P>
struct Signature<R (C::*)(P...) noexcept> : Signature<R(P...)> {};
template <class R, class C, class... P>
struct Signature<R (C::*)(P...) const> : Signature<R(P...)> {};
template <class R, class C, class... P>
struct Signature<R (C::*)(P...) const noexcept> : Signature<R(P...)> {};
template <class Function>
requires requires {
  &Function::operator();
}
struct Signature<Function> : Signature<decltype(&Function::operator())> {};

template <class Function>
concept HasSignature = requires {
  typename Signature<Function>::Taken;
};

/// The first `Size` parameters.
template <std::size_t Size, class Whole, class... Front>
struct Prefix;
template <class First, class... Rest, class... Front>
struct Prefix<0, Parameters<First, Rest...>, Front...> {
  using type = Parameters<Front...>;
};
template <class... Front>
struct Prefix<0, Parameters<>, Front...> {
  using type = Parameters<Front...>;
};
template <std::size_t Size, class First, class... Rest, class... Front>
requires(Size > 0) struct Prefix<Size, Parameters<First, Rest...>, Front...>
    : Prefix<Size - 1, Parameters<Rest...>, Front..., First> {
};

template <class Function, class... P>
constexpr bool can_be_called(Parameters<P...> /*taken*/) {
  return (is_known<P> && ...) && std::is_invocable_v<const Function&, P...>;
}

/// How many parameters are given: all, or those before default arguments that are none of ours.
/// All as well when no number will do, so that the complaint is about the right one.
template <class Function, std::size_t Size = Signature<Function>::Taken::count>
constexpr std::size_t given_count() {
  using Whole = typename Signature<Function>::Taken;
  if constexpr (can_be_called<Function>(typename Prefix<Size, Whole>::type())) {
    return Size;
  } else if constexpr (Size == 0) {
    return Whole::count;
  } else {
    return given_count<Function, Size - 1>();
  }
}

template <class Function>
using Given = typename Prefix<given_count<Function>(), typename Signature<Function>::Taken>::type;

/// One argument, ready before the call.
template <class P>
class Argument {
 public:
  explicit Argument(const HandlerCall& call) : call_(call) {}
  [[nodiscard]] const Error* fault() const { return nullptr; }
  [[nodiscard]] decltype(auto) value() const {
    using T = std::remove_cvref_t<P>;
    if constexpr (std::same_as<T, Event>) {
      return (*call_.task.event);
    } else if constexpr (std::same_as<T, DeliveryId>) {
      return call_.attempt.delivery_id();
    } else if constexpr (std::same_as<T, EventId>) {
      return call_.attempt.event_id();
    } else if constexpr (std::same_as<T, DispatchId>) {
      return call_.attempt.dispatch_id();
    } else if constexpr (std::same_as<T, LastAttempt>) {
      return call_.attempt.last_attempt();
    } else if constexpr (std::same_as<T, std::stop_token>) {
      return call_.attempt.stop_token();
    } else if constexpr (std::same_as<T, Completion>) {
      return (*call_.completion);
    } else if constexpr (std::same_as<T, Attempt>) {
      return (call_.attempt);
    } else {
      return call_.services.template get<std::remove_reference_t<P>>();
    }
  }

 private:
  const HandlerCall& call_;
};

/// Whether the job was enqueued by its name. Its event's type then says nothing about the payload.
[[nodiscard]] bool was_enqueued(const Task& task);

template <class P>
requires is_payload<P>
class Argument<P> {
 public:
  using Typed = std::remove_cvref_t<P>;
  explicit Argument(const HandlerCall& call)
      : service_(is_service<P> && call.services.has<const Typed>()
                     ? &call.services.get<const Typed>()
                     : nullptr),
        payload_(service_ == nullptr ? decode(call) : Result<Typed>(Error())) {}
  [[nodiscard]] const Error* fault() const {
    return service_ != nullptr || payload_.ok() ? nullptr : &payload_.error();
  }
  [[nodiscard]] const Typed& value() const { return service_ == nullptr ? *payload_ : *service_; }

 private:
  static Result<Typed> decode(const HandlerCall& call) {
    const Event& event = *call.task.event;
    if constexpr (IntegrationEvent<Typed>) {
      if (!was_enqueued(call.task))
        return decode_event<Typed>(event.type, event.payload, call.codec);
    }
    return decode_handled_payload<Typed>(event.payload, call.codec);
  }

  const Typed* service_;
  Result<Typed> payload_;
};

template <class P>
requires EventVariant<std::remove_cvref_t<P>>
class Argument<P> {
 public:
  using Typed = std::remove_cvref_t<P>;
  explicit Argument(const HandlerCall& call)
      : event_(decode_event<Typed>(call.task.event->type, call.task.event->payload, call.codec)) {}
  [[nodiscard]] const Error* fault() const { return event_ ? nullptr : &event_.error(); }
  [[nodiscard]] const Typed& value() const { return *event_; }

 private:
  Result<Typed> event_;
};

/// Completes the job, also if its result could not be encoded.
[[nodiscard]] JobOutcome completed_with(const Result<std::string>& json);
/// Lets a job whose payload does not fit wait for a newer worker.
[[nodiscard]] JobOutcome undecodable(const Error& error);

template <class Returned>
inline constexpr bool is_result = std::is_void_v<Returned> || std::same_as<Returned, JobOutcome> ||
                                  std::same_as<Returned, Result<void>> || JobPayload<Returned>;

template <class Returned, class Call>
JobOutcome outcome_of_call(const Call& call) {
  if constexpr (std::is_void_v<Returned>) {
    call();
    return JobOutcome::done();
  } else if constexpr (std::same_as<Returned, JobOutcome>) {
    return call();
  } else if constexpr (JobPayload<Returned>) {
    return completed_with(encode_payload(call()));
  } else {
    return job_outcome_of(call());
  }
}

/// Returning is how the function of a `std::jthread` obeys its token, so it proves no success.
template <class Returned>
JobOutcome unless_stopped(const Attempt& attempt, JobOutcome outcome) {
  const bool is_implied =
      !std::same_as<Returned, JobOutcome> && outcome.kind == JobOutcome::Kind::done;
  return is_implied && attempt.may_have_stopped_early() ? JobOutcome::cancelled()
                                                        : std::move(outcome);
}

template <class Function, class... P>
JobOutcome call_with_arguments(const Function& function,
                               const std::tuple<Argument<P>...>& arguments) {
  const Error* fault = nullptr;
  std::apply(
      [&](const auto&... argument) {
        ((fault = fault == nullptr ? argument.fault() : fault), ...);
      },
      arguments);
  if (fault != nullptr) return undecodable(*fault);
  return std::apply(
      [&](const auto&... argument) {
        return outcome_of_call<typename Signature<Function>::Returned>(
            [&]() -> decltype(auto) { return std::invoke(function, argument.value()...); });
      },
      arguments);
}

template <class Function, class... P>
JobOutcome call_handler(const Function& function, const HandlerCall& call,
                        Parameters<P...> /*given*/) {
  using Arguments = std::tuple<Argument<P>...>;
  if constexpr (Parameters<P...>::has_completion) {
    static_assert(std::is_void_v<typename Signature<Function>::Returned>,
                  "POSTRIDER: a handler with a Completion returns nothing. Call the Completion "
                  "with the result.");
    const auto arguments = std::make_shared<const Arguments>(Argument<P>(call)...);
    call.completion->keep(arguments);
    return call_with_arguments(function, *arguments);
  } else {
    return unless_stopped<typename Signature<Function>::Returned>(
        call.attempt, call_with_arguments(function, Arguments{Argument<P>(call)...}));
  }
}

/// A service that a handler asks for.
struct Need {
  std::type_index type;
  bool (*met)(const InjectedServices& services);
};

template <class P>
void add_need(std::vector<Need>& needs) {
  if constexpr (is_service<P> && !is_payload<P>) {
    using Service = std::remove_reference_t<P>;
    needs.push_back({typeid(Service),
                     [](const InjectedServices& services) { return services.has<Service>(); }});
  }
}

template <class... P>
std::vector<Need> needs_of(Parameters<P...> /*given*/) {
  std::vector<Need> needs;
  (add_need<P>(needs), ...);
  return needs;
}

template <class... P>
constexpr bool check_parameters(Parameters<P...> /*given*/) {
  (static_cast<void>(CheckParameter<P>()), ...);
  return (is_known<P> && ...);
}

/// False if the handler takes described structs, and the job's payload is none of them.
template <class Payload, class... P>
constexpr bool takes_payload(Parameters<P...> /*given*/) {
  return (std::same_as<std::remove_cvref_t<P>, Payload> || ...) ||
         !((DescribedStruct<std::remove_cvref_t<P>> && is_read_only<P>) || ...);
}

}  // namespace handler_parts

/// The handlers of a worker.
///
/// Thread safety: `run` and the other const functions from any thread; changes before that.
class Handlers {
 public:
  /// What an exception means; nothing: what `job_outcome_of` says. One that throws says nothing.
  using Classifier = std::function<std::optional<JobOutcome>(const std::exception_ptr& thrown)>;

  /// Ownership: borrows the codec that reads typed events, which must outlive it.
  explicit Handlers(const Codec& codec = json_codec()) : codec_(&codec) {}

  /// Binds a function to a job's name. Its attempts may run at the same time on several threads, so
  /// it has to be callable as const.
  ///
  /// Errors: in `validate`: a name that no job can have, or that is bound already.
  template <class Function>
  void bind(const std::string& job, Function function) {
    namespace parts = handler_parts;
    static_assert(parts::HasSignature<Function>,
                  "POSTRIDER: a handler is a function, or an object with one operator(), and the "
                  "types of its parameters are written out: `auto` says nothing of what it needs.");
    if constexpr (parts::HasSignature<Function>) {
      using Returned = typename parts::Signature<Function>::Returned;
      static_assert(
          parts::is_result<Returned>,
          "POSTRIDER: a handler returns nothing, a postrider::JobOutcome or a "
          "postrider::Result<void>, or its result as a described struct or JsonText. "
          "To run a coroutine, take a postrider::Completion and start it on your event loop.");
      if constexpr (parts::is_result<Returned> &&
                    parts::check_parameters(parts::Given<Function>())) {
        static_assert(parts::can_be_called<Function>(parts::Given<Function>()),
                      "POSTRIDER: a handler is called by several threads at once, so it must be "
                      "callable as const: leave out `mutable`, and guard what it shares.");
        if constexpr (parts::can_be_called<Function>(parts::Given<Function>())) {
          bind_call(
              job,
              [shared =
                   std::make_shared<const Function>(std::move(function))](const HandlerCall& call) {
                return parts::call_handler(*shared, call, parts::Given<Function>());
              },
              parts::needs_of(parts::Given<Function>()), parts::Given<Function>::has_completion);
        }
      }
    }
  }

  /// The same for a definition, whose payload type the compiler compares with the handler's.
  template <class Payload, class Function>
  void bind(const JobType<Payload>& job, Function function) {
    if constexpr (handler_parts::HasSignature<Function>) {
      static_assert(handler_parts::takes_payload<Payload>(handler_parts::Given<Function>()),
                    "POSTRIDER: the handler takes another payload than its JobType has.");
    }
    bind(job.name(), std::move(function));
  }

  /// Gives a service to every handler that asks for a `Service&` or `const Service&`; one given as
  /// const only to the latter. Name the type to inject an object as its interface:
  /// `inject<Mailer>(smtp_mailer)`.
  ///
  /// Ownership: borrowed; it must outlive every call. Thread safety of the service is its own.
  template <class Service>
  void inject(Service& service) {
    services_.add(service);
  }

  /// Replaces the rules for exceptions.
  void classify(Classifier classifier) { classifier_ = std::move(classifier); }

  /// Every fault at once, one sentence each: of names, and services that nobody has injected.
  [[nodiscard]] std::vector<std::string> validate() const;

  /// Where handlers and job routes do not agree, one sentence each: a route of one of these queues
  /// to whose job nothing is bound, a handler for no route. To be told at the start; neither
  /// prevents work, as routes and workers are deployed one after the other.
  [[nodiscard]] std::vector<std::string> disagreements(
      const std::vector<Route>& routes, const std::vector<std::string>& queues) const;

  /// Errors: `invalid_argument` when nothing is bound to the name.
  [[nodiscard]] Result<void> check_job(std::string_view job) const;
  [[nodiscard]] std::vector<std::string> jobs() const;

  /// How long a worker leaves the jobs for which it has no handler to other workers.
  static constexpr milliseconds no_handler_delay{15'000};

  /// Runs one attempt to its end, and turns whatever comes out into an outcome.
  ///
  /// A task without a handler is snoozed with the code no_handler: a worker of the new version will
  /// have one, and it uses no attempt. A task whose payload does not fit the handler waits in the
  /// same way, with the code invalid_payload. One whose row is damaged fails as undecodable.
  /// Errors: none, and nothing is thrown.
  [[nodiscard]] JobOutcome run(const Task& task, Attempt& attempt) const noexcept;
  /// The same, but it does not wait for a handler's `Completion`. `report` is called once, on any
  /// thread, after the handler has returned. It must keep `task` and `attempt` alive.
  void start(const Task& task, Attempt& attempt, Completion::Report report) const noexcept;

 private:
  friend class App;

  using Call = std::function<JobOutcome(const HandlerCall& call)>;
  struct Binding {
    Call call;
    std::vector<handler_parts::Need> needs;
    bool has_completion = false;
  };

  void bind_call(const std::string& job, Call call, std::vector<handler_parts::Need> needs,
                 bool has_completion);
  [[nodiscard]] bool takes_completion(const Task& task) const;
  [[nodiscard]] JobOutcome invoke(const Task& task, Attempt& attempt,
                                  const Completion* completion) const;

  const Codec* codec_;
  InjectedServices services_;
  std::map<std::string, Binding, std::less<>> bindings_;
  std::vector<std::string> faults_;
  Classifier classifier_;
  std::function<bool(const std::string& detail)> warn_of_rename_;
};

}  // namespace postrider
