#pragma once
/// \file
/// What anybody writes for a saga that is a function: a row, and a job that makes the saga read it.
/// docs/internals/saga-journal.md defines both.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <postrider/saga/client.hpp>

#include "client/call.hpp"

namespace postrider::client {

inline constexpr std::size_t max_saga_value_bytes = 1U << 20U;
inline constexpr std::size_t max_step_name_bytes = 200;

struct SagaAddress {
  std::string name;
  std::string id;
  std::string queue;
};

/// A row of saga_barrier.
struct JournalRow {
  std::string step;
  std::string reply = "null";
  std::string code = {};
  std::string state = "done";
};

/// Throws if the name, the version or the queue is invalid.
void check_saga(const UntypedSaga& saga);
/// Requires: our parser accepts `json`. Errors: it is too large, or other clients cannot read it.
Result<void> check_saga_value(std::string_view what, const std::string& json);

[[nodiscard]] std::string saga_id(const std::string& name, const std::string& key);

/// Returns the column `progress` of a new saga.
[[nodiscard]] std::string initial_progress(const std::string& queue, const std::string& cause = {});

/// Returns a job whose event has its id: a turn, or with `timer` one that is due after `delay`.
[[nodiscard]] EnqueueRequest saga_job(const SagaAddress& saga,
                                      std::optional<std::int64_t> timer = {},
                                      milliseconds delay = {});

/// These two enqueue a turn if their row is new, and return whether it is.
bool insert_saga(store::Session& session, const SagaAddress& saga, std::int64_t version,
                 const std::string& key, const std::string& input,
                 const std::optional<std::string>& parent_id = {});

/// Throws `key_reused` if the saga has other input. An erased saga has none to compare.
void check_same_input(store::Session& session, const std::string& id, const std::string& input);
bool deliver(store::Session& session, const SagaAddress& saga, const JournalRow& row);

}  // namespace postrider::client
