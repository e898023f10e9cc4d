#include "connectors/nats/nats_errors.hpp"

#include <array>
#include <span>
#include <string>

namespace postrider::nats {
namespace {

using broker::ErrorRow;
using enum Disposition;
using enum ErrorCode;

constexpr ErrorRow unreachable{
    unavailable, retry, "unavailable",
    "NATS cannot be reached or closed the connection; check the server and the network."};
constexpr ErrorRow account_busy{
    unavailable, retry, "unavailable",
    "The NATS account has reached its max_connections; raise the limit or close other clients."};
constexpr ErrorRow no_stream{
    not_found, retry, "stream_missing",
    "No JetStream stream answers for this subject or name; create it, or wait for its leader."};
constexpr ErrorRow full{
    storage_failed, retry, "stream_full",
    "The stream, its account or its disk is full; raise the limit or consume messages."};
constexpr ErrorRow subject_full{storage_failed, retry, "subject_full",
                                "The subject has reached the stream's max_msgs_per_subject; raise "
                                "the limit or consume messages."};
constexpr ErrorRow never_fits{limit_exceeded, reject, "limit_exceeded",
                              "The message is larger than the stream can store; raise its "
                              "max_bytes, or make the message smaller."};
constexpr ErrorRow overloaded{
    busy, retry, "throttled",
    "JetStream gets messages faster than it can store them; lower the route's window."};
constexpr milliseconds overload_pause{250};
constexpr ErrorRow no_jetstream{unsupported, stop, "unsupported",
                                "JetStream is not enabled for this server or account; enable it."};
constexpr ErrorRow unlisted{protocol, in_doubt, "broker_error",
                            "The reply is not a valid JetStream reply; check the server's log and "
                            "whether another client subscribes to the subject."};

struct Row {
  std::int64_t code;
  ErrorRow meaning;
};

constexpr std::array client_table{
    Row{NATS_TIMEOUT,
        {timeout, retry, "timeout",
         "NATS did not answer in time; check the server and the network."}},
    Row{NATS_PROTOCOL_ERROR,
        {protocol, retry, "protocol",
         "The server does not answer like NATS, or is full; check host and port, and its "
         "max_connections."}},
    Row{NATS_CONNECTION_AUTH_FAILED,
        {auth_failed, stop, "auth_failed", "NATS refused the login; check the credentials."}},
    Row{NATS_NOT_PERMITTED,
        {permission_denied, stop, "permission_denied",
         "The NATS user may not publish to this subject or subscribe to _INBOX.>; allow it."}},
    Row{NATS_SSL_ERROR,
        {config_invalid, stop, "tls_failed",
         "TLS with NATS failed; check ca_file, the host's name and the dates of the "
         "certificates."}},
    Row{NATS_SECURE_CONNECTION_WANTED,
        {config_invalid, stop, "tls_missing",
         "The URL requires TLS and the server offers none; enable it on the server."}},
    Row{NATS_MAX_PAYLOAD,
        {limit_exceeded, reject, "limit_exceeded",
         "Payload and headers are over the server's max_payload; raise it."}},
    Row{NATS_NO_SERVER_SUPPORT, no_jetstream},
    Row{NATS_NO_RESPONDERS, no_stream},
};

// libnats 3.4 has no names for these.
constexpr std::int64_t headers_too_large = 10097;
constexpr std::int64_t too_many_requests = 10167;

constexpr std::array jetstream_table{
    Row{JSStreamNotFoundErr,
        {not_found, stop, "stream_missing", "JetStream has no stream of this name; create it."}},
    Row{JSClusterNotAvailErr, no_stream},
    Row{JSStreamStoreFailedErr, full},
    Row{JSAccountResourcesExceededErr, full},
    Row{JSInsufficientResourcesErr, full},
    Row{JSMemoryResourcesExceededErr, full},
    Row{JSStorageResourcesExceededErr, full},
    Row{too_many_requests, overloaded},
    Row{JSNotEnabledErr, no_jetstream},
    Row{JSNotEnabledForAccountErr, no_jetstream},
    Row{JSStreamNotMatchErr,
        {config_invalid, stop, "wrong_stream",
         "The subject belongs to a different stream than the one in `stream`; correct one of "
         "them."}},
    Row{JSStreamSealedErr,
        {config_invalid, stop, "stream_sealed", "The stream is sealed; publish to another one."}},
    Row{JSStreamMessageExceedsMaximumErr,
        {limit_exceeded, reject, "limit_exceeded",
         "The message is over the stream's max_msg_size; raise it."}},
    Row{headers_too_large,
        {limit_exceeded, reject, "limit_exceeded",
         "The headers are over JetStream's 64 KiB; write fewer."}},
    Row{JSConsumerNotFoundErr,
        {not_found, stop, "consumer_missing",
         "The stream has no consumer of this name; create a durable pull consumer."}},
};

const ErrorRow& find(std::span<const Row> table, std::int64_t code, const ErrorRow& otherwise) {
  for (const auto& row : table) {
    if (row.code == code) return row.meaning;
  }
  return otherwise;
}

/// libnats has no code for this refusal, and keeps the server's words as the thread's last error.
bool is_account_busy(natsStatus status) {
  const char* const text = status == NATS_ERR ? nats_GetLastError(nullptr) : nullptr;
  return text != nullptr && std::string_view(text).find("maximum account active connections") !=
                                std::string_view::npos;
}

}  // namespace

const ErrorRow& find_error(natsStatus status) {
  return find(client_table, status, unreachable);
}

Error error_of(natsStatus status) {
  const auto& row = is_account_busy(status) ? account_busy : find_error(status);
  return row.error("nats", std::to_string(status));
}

const ErrorRow& find_jetstream_error(std::int64_t code, std::string_view description) {
  if (code == JSStreamStoreFailedErr) {
    if (description == "maximum messages per subject exceeded") return subject_full;
    // The server has spelt it both ways.
    if (description == "message to large" || description == "message too large") return never_fits;
  }
  return find(jetstream_table, code, unlisted);
}

Outcome outcome_of_failure(const ErrorRow& row) {
  if (row.reason == overloaded.reason) return Outcome::throttled(overload_pause, row.sentence);
  // Other subjects still have room, so the route goes on.
  if (row.reason != subject_full.reason) return row.outcome();
  auto refusal = Outcome::refused(row.reason, row.sentence);
  refusal.target_only = true;
  return refusal;
}

}  // namespace postrider::nats
