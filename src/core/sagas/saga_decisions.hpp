#pragma once
/// \file
/// Starting an instance and giving it a message.
///
/// An instance that cannot take a message, because its definition is missing or one of its
/// functions fails, is *parked*: the message is stored with it, and later ones behind that. Each
/// further message, and a timer, tries them again in order, so a deployment of the right code is
/// all that it takes to go on. A message that keeps failing is *quarantined*: the timer stops.

#include <chrono>
#include <cstddef>
#include <string>
#include <type_traits>

#include "core/sagas/saga_machine.hpp"

namespace postrider::core {

/// Held messages are part of the instance's row. Further ones stay with their transport.
inline constexpr std::size_t most_held_messages = 256;
inline constexpr std::chrono::seconds parked_retry_delay{30};
/// Long enough to roll back a deployment. Beyond it, retries would only fill the outbox.
inline constexpr std::chrono::hours quarantine_after{1};

/// Calls application code. The text of an exception may quote a payload, so it is left out.
template <class Call>
std::invoke_result_t<Call> guarded(const Call& call) {
  try {
    return call();
  } catch (...) {
    return Error{ErrorCode::internal, Disposition::retry,
                 "a function of the application threw an exception. Fix that function.", "saga",
                 ""};
  }
}

/// Errors: the data is no object, or does not fit into the event that announces the saga's end.
Result<std::string> encode_saga_data(const FieldValue& saga_data);

struct SagaStart {
  std::string id;
  FieldValue saga_data;
  std::optional<ReplyAddress> parent = {};
};

/// The fingerprint is left to the caller. Errors: of the data, its key, and the first commands.
Result<SagaChange> start_saga(const SagaDefinition& definition, const SagaStart& start,
                              Timestamp now);

/// The definition of an instance as this process has it, or the reason why it has none.
struct DefinitionLookup {
  const SagaDefinition* definition = nullptr;
  std::string missing = {};  ///< "unknown_version" or "definition_changed"
};

/// Errors: `limit_exceeded`, retryable, when a parked instance holds too many messages.
Result<SagaChange> deliver(const DefinitionLookup& lookup, SagaInstance instance,
                           const SagaInput& input, Timestamp now);

/// Sets a timeout that is due again, if its command has not had the whole time. `left_at` is empty
/// if the command has not left. Requires: the timer has a command.
[[nodiscard]] std::optional<SagaChange> extend_timeout(const SagaInstance& instance,
                                                       const SagaTimer& timer,
                                                       std::optional<Timestamp> left_at,
                                                       Timestamp now);

/// The input that a reply or a timer event stands for.
[[nodiscard]] SagaInput reply_input(const Headers& headers, const std::string& payload);
[[nodiscard]] SagaInput timer_input(const Headers& headers);

/// An error that no repetition of the message will cure.
[[nodiscard]] Error invalid_saga_message(std::string message);

}  // namespace postrider::core
