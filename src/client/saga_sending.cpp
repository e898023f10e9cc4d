#include "client/saga_sending.hpp"

#include <algorithm>
#include <cctype>
#include <limits>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/derived_id.hpp"
#include "client/enqueueing.hpp"
#include "values/cause.hpp"
#include "values/name_check.hpp"

namespace postrider {
namespace client {
namespace {

constexpr std::size_t max_saga_name_bytes = 59;
constexpr std::size_t max_saga_key_bytes = 255;
constexpr std::string_view cancel_row = "local/cancel";

/// The fields of the column `progress` that a sender needs.
struct SenderProgress {
  std::string queue;
  std::optional<bool> pivot;
};
POSTRIDER_STRUCT(SenderProgress, queue, pivot)

SagaAddress address_of(const UntypedSaga& saga, const SagaKey& key) {
  check_saga(saga);
  check_name("the saga's key", key.text, max_saga_key_bytes).value();
  return {saga.name(), saga_id(saga.name(), key.text), saga.queue()};
}

SagaSent send_to_saga(const Transaction& tx, SagaAddress saga, const JournalRow& row) {
  auto& session = session_of(tx);
  auto sent = SagaSent::not_started;
  if (auto found = statement(session, "saga_find"); found.bind(":id", saga.id).next()) {
    if (!found.is_null(1)) return SagaSent::finished;
    const auto progress = decode_payload<SenderProgress>(found.text(0)).value();
    if (row.step == cancel_row && progress.pivot == true) return SagaSent::past_pivot;
    saga.queue = progress.queue;
    sent = SagaSent::sent;
  } else {
    found.result().value();
  }
  atomically(session, [&] {
    if (!deliver(session, saga, row)) sent = SagaSent::duplicate;
  });
  return sent;
}

}  // namespace

void check_saga(const UntypedSaga& saga) {
  const auto is_allowed = [](unsigned char c) {
    return (c < 0x80 && std::isalnum(c) != 0) || c == '_' || c == '.' || c == '-';
  };
  const auto& name = saga.name();
  if (name.empty() || name.size() > max_saga_name_bytes || !std::ranges::all_of(name, is_allowed))
    refuse("the saga's name is invalid. Give 1 to 59 letters, digits, '_', '.' or '-'.");
  const auto version = saga.settings().version;
  if (version < 0 || version > std::numeric_limits<std::int32_t>::max())
    refuse(fmt::format("the saga {} has the version {}. Count versions from 1.", name, version));
  check_queue_name(saga.queue()).value();
}

Result<void> check_saga_value(std::string_view what, const std::string& json) {
  if (json.size() > max_saga_value_bytes)
    return over_limit(what, json.size(), max_saga_value_bytes, "Store it, and pass its id.");
  // Our parser skips a byte order mark and stops at a NUL, which the other clients' do not.
  if (!json.starts_with('\xEF') && json.find('\0') == std::string::npos) return {};
  return invalid_value(fmt::format("{} has a byte order mark or a NUL. Remove that.", what));
}

std::string saga_id(const std::string& name, const std::string& key) {
  return derived_id("saga", name, key);
}

std::string initial_progress(const std::string& queue, const std::string& cause) {
  const auto own = cause.empty() ? "" : R"(,"cause":)" + json_codec().encode({cause}).value();
  return R"({"steps":[],"timers":[],"last_generation":0,"history_size":0,"turned_back":false,)"
         R"("cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],)"
         R"("parent_undoes":false,"entries":0,"queue":")" +
         queue + '"' + own + "}";
}

EnqueueRequest saga_job(const SagaAddress& saga, std::optional<std::int64_t> timer,
                        milliseconds delay) {
  EnqueueRequest job;
  job.event.id = EventId(next_id());
  job.event.type = job.policy.job = "saga." + saga.name;
  job.event.payload = timer ? fmt::format(R"({{"id":"{}","timer":{}}})", saga.id, *timer)
                            : fmt::format(R"({{"id":"{}"}})", saga.id);
  TraceScope::inject(job.event.headers);
  add_cause(job.event.headers, TraceScope::cause());
  job.policy.queue = saga.queue;
  // A delayed job would hold back the later jobs of its serial key.
  if (!timer) job.policy.serial_key = saga.id;
  job.policy.on_worker_death = OnWorkerDeath::retry;
  job.policy.max_deaths = 64;
  job.on_failed = OnFailed::skip;
  job.retry_delays.assign(16, std::chrono::seconds(1));
  job.retry_delays.resize(64, std::chrono::seconds(30));
  job.timeout = JobPolicy::default_timeout;
  job.due.in = delay;
  return job;
}

bool insert_saga(store::Session& session, const SagaAddress& saga, std::int64_t version,
                 const std::string& key, const std::string& input,
                 const std::optional<std::string>& parent_id) {
  auto row = statement(session, "saga_add_instance");
  row.bind(":id", saga.id).bind(":saga", saga.name).bind(":version", version).bind(":key", key);
  row.bind(":input", input).bind(":progress", initial_progress(saga.queue, TraceScope::cause()));
  const bool is_new = session.inserted_by(row.bind_if(":parent_id", parent_id)).value();
  if (is_new) write_job(session, saga_job(saga));
  return is_new;
}

void check_same_input(store::Session& session, const std::string& id, const std::string& input) {
  const auto parse = [](const std::string& text) {
    return nlohmann::json::parse(text, nullptr, false);
  };
  const auto differs = [&](const store::Query& row) {
    return parse(row.text(0)) != parse(input) && !parse(row.text(1)).contains("erased");
  };
  if (statement(session, "saga_input").bind(":id", id).first(differs).value() != true) return;
  throw Exception(
      session.error(ErrorCode::key_reused, Disposition::reject,
                    "a saga with this name and key was started with other input. Use a new key."));
}

bool deliver(store::Session& session, const SagaAddress& saga, const JournalRow& row) {
  auto insert = statement(session, "saga_add_row");
  insert.bind(":id", saga.id).bind(":step", row.step).bind(":state", row.state);
  insert.bind(":code", row.code).bind(":reply", row.reply);
  const bool is_new = session.inserted_by(insert).value();
  if (is_new) write_job(session, saga_job(saga));
  return is_new;
}

}  // namespace client

std::string client_parts::start_saga(const Transaction& tx, const UntypedSaga& saga,
                                     const SagaKey& key, const std::string& input) {
  const auto address = client::address_of(saga, key);
  client::check_saga_value("the saga's input", input).value();
  auto& session = client::session_of(tx);
  bool is_new = false;
  client::atomically(session, [&] {
    is_new = client::insert_saga(session, address, saga.settings().version, key.text, input);
  });
  if (!is_new) client::check_same_input(session, address.id, input);
  return address.id;
}

SagaSent client_parts::signal_saga(const Transaction& tx, const UntypedSaga& saga,
                                   const SagaKey& key, const std::string& name,
                                   const std::string& value, const SignalOptions& options) {
  const auto address = client::address_of(saga, key);
  check_name("the signal's name", name, client::max_step_name_bytes).value();
  client::check_saga_value("the signal's value", value).value();
  const auto& given = options.idempotency_key;
  if (given) check_name("the idempotency key", *given, client::max_step_name_bytes).value();
  const auto unique = given ? derived_id(address.id, name, *given) : client::next_id().to_string();
  return client::send_to_saga(
      tx, address, {fmt::format("local/signal/{}/{}", name, unique), value, name, "open"});
}

SagaSent cancel_saga(const Transaction& tx, const UntypedSaga& saga, const SagaKey& key) {
  return client::send_to_saga(tx, client::address_of(saga, key), {std::string(client::cancel_row)});
}

}  // namespace postrider
