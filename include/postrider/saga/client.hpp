#pragma once
/// \file
/// Starts, signals, cancels and reads the sagas that are written as functions, in any language.
///
///     inline const postrider::SagaType<Order> place_order{"place_order"};
///
///     postrider::start_saga(tx, place_order, order.id, order);
///     postrider::signal_saga(tx, place_order, order.id, "approved");
///
/// These calls need only the component of the database. Their errors and their thread safety are
/// those of postrider/client.hpp. postrider/saga/function.hpp runs a saga.

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <postrider/client.hpp>
#include <postrider/saga/instance.hpp>

namespace postrider {

struct SagaSettings {
  /// New sagas get this version. With 0, which is only for callers, the first worker decides.
  std::int64_t version = 1;
  /// The default is "default", and for a child the queue of its parent.
  std::optional<std::string> queue = {};
  /// It counts from the first run. A late saga is compensated, or reported if it is past its pivot.
  std::optional<milliseconds> deadline = {};
  /// Writes the events saga.NAME.completed, saga.NAME.stuck and so on, which then need a route.
  bool announce = false;
};

/// The part of a `SagaType` that does not depend on its values. It is checked when it is used.
class UntypedSaga {
 public:
  /// A name has 1 to 59 letters, digits, '_', '.' or '-'.
  explicit UntypedSaga(std::string name, SagaSettings settings = {})
      : name_(std::move(name)), settings_(std::move(settings)) {}

  [[nodiscard]] const std::string& name() const noexcept { return name_; }
  [[nodiscard]] std::string queue() const { return settings_.queue.value_or("default"); }
  [[nodiscard]] const SagaSettings& settings() const noexcept { return settings_; }

 private:
  std::string name_;
  SagaSettings settings_;
};

/// Ties a saga's name to the types of its input and its result. Without an `Output`, the function
/// may return any value or none, and a parent gets that as JSON.
///
/// Every value of a saga is `JsonText` or of a type that postrider/typed_event.hpp lists, and can
/// have 1 MiB as JSON.
template <class Input, class Output = JsonText>
class SagaType : public UntypedSaga {
 public:
  using UntypedSaga::UntypedSaga;
};

/// Identifies one saga of a type, such as by the id of its order. It has 1 to 255 bytes.
struct SagaKey {
  // NOLINTBEGIN(google-explicit-constructor)
  template <std::convertible_to<std::string_view> Text>
  SagaKey(const Text& key) : text(std::string_view(key)) {}
  template <std::integral Number>
  SagaKey(Number key) : text(std::to_string(key)) {}
  SagaKey(const Uuid& key) : text(key.to_string()) {}
  // NOLINTEND(google-explicit-constructor)

  std::string text;
};

/// What has become of a signal or a cancellation. `Statements` cannot know, and says `not_started`.
enum class SagaSent : std::uint8_t {
  sent,
  not_started,  ///< It is kept for a saga that does not exist yet.
  duplicate,
  finished,
  past_pivot,  ///< The saga can no longer be cancelled.
};

struct SignalOptions {
  /// A second signal with this name and key is a `duplicate`.
  std::optional<std::string> idempotency_key = {};
};

struct SagaInfo {
  std::string id;
  std::string name;
  std::string key;
  SagaState state = SagaState::running;
  std::int64_t version = 0;
  bool finished = false;
  std::string failure_code;  ///< why it is or was compensated
  std::string stuck_reason;
  std::string waiting_for;            ///< the name of the step at which it waits
  std::optional<std::string> result;  ///< JSON, if it has completed. A list has no results.

  /// Errors: `not_found` unless the saga has completed.
  template <class T>
  [[nodiscard]] T result_as() const {
    return decode_payload<T>(required_result()).value();
  }

 private:
  [[nodiscard]] const std::string& required_result() const;
};

struct SagaQuery {
  std::optional<std::string> name = {};
  std::optional<SagaState> state = {};
  bool stuck = false;                     ///< only those with a `stuck_reason`
  int limit = 100;                        ///< 1 to 1,000
  std::optional<std::string> after = {};  ///< the `next` of the previous page
};

struct SagaList {
  std::vector<SagaInfo> sagas;  ///< newest first
  std::optional<std::string> next;
};

namespace client_parts {

/// The type as which a value is stored. A literal or a view becomes a string.
template <class T>
using SagaValue = std::conditional_t<std::convertible_to<T, std::string_view>, std::string, T>;

template <class T>
Result<std::string> encode_saga_value(const T& value) {
  static_assert(is_field_type<SagaValue<T>> || std::same_as<T, JsonText>,
                "POSTRIDER: a saga stores its inputs and results as JSON. Use a number, a string, "
                "a struct described by POSTRIDER_STRUCT, a container of these, or JsonText.");
  if constexpr (std::same_as<SagaValue<T>, T>) {
    return encode_payload(value);
  } else {
    return encode_payload(std::string(value));
  }
}

std::string start_saga(const Transaction& tx, const UntypedSaga& saga, const SagaKey& key,
                       const std::string& input);
SagaSent signal_saga(const Transaction& tx, const UntypedSaga& saga, const SagaKey& key,
                     const std::string& name, const std::string& value,
                     const SignalOptions& options);

}  // namespace client_parts

/// Starts a saga if the transaction commits, and returns its id. A second start with the same key
/// changes nothing.
///
/// Blocking: until another open transaction that writes this saga has ended.
template <class Input, class Output>
std::string start_saga(const Transaction& tx, const SagaType<Input, Output>& saga,
                       const SagaKey& key, const std::type_identity_t<Input>& input) {
  return client_parts::start_saga(tx, saga, key, client_parts::encode_saga_value(input).value());
}

/// Sends a signal, which is kept until a wait takes it, even before the saga has started.
template <class Value = bool>
SagaSent signal_saga(const Transaction& tx, const UntypedSaga& saga, const SagaKey& key,
                     const std::string& name, const Value& value = true,
                     const SignalOptions& options = {}) {
  return client_parts::signal_saga(tx, saga, key, name,
                                   client_parts::encode_saga_value(value).value(), options);
}

/// Asks a saga to undo its steps. After `sent`, it may still complete or pass its pivot first.
SagaSent cancel_saga(const Transaction& tx, const UntypedSaga& saga, const SagaKey& key);

/// Returns nothing for a saga that has not started or was purged. It needs no open transaction.
[[nodiscard]] std::optional<SagaInfo> get_saga(const Transaction& tx, const UntypedSaga& saga,
                                               const SagaKey& key);
/// Cost: it reads the table until the page is full.
[[nodiscard]] SagaList list_sagas(const Transaction& tx, const SagaQuery& query = {});

/// Polls until the saga has finished in any way, so look at its state or call `result_as`.
///
/// Requires: no transaction is open. With libpqxx, pass a `pqxx::nontransaction`.
/// Errors: `timeout`, and `not_found` for an unknown saga.
[[nodiscard]] SagaInfo wait_for_saga(const Transaction& connection, const UntypedSaga& saga,
                                     const SagaKey& key, SaturatedDuration timeout);

}  // namespace postrider
