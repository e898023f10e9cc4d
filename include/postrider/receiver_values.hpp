#pragma once
/// \file
/// The values of the receiving side: what a handler is given, the options of a receiver, and the
/// messages that it stores. See receiver.hpp.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/consumer_values.hpp>
#include <postrider/error_text.hpp>
#include <postrider/event.hpp>
#include <postrider/job.hpp>
#include <postrider/result.hpp>

namespace postrider {

/// An event as a handler sees it.
struct ReceivedEvent {
  std::string id;  ///< the same on every delivery; 1 to 255 bytes
  std::string type;
  std::optional<Aggregate> aggregate;  ///< absent: no order with any other event
  std::optional<std::int64_t> aggregate_version;
  std::string content_type;
  Headers headers;  ///< all that the message came with, the broker's own included
  std::string payload;
  std::string topic = {};   ///< the topic, subject, routing key, stream or queue
  Headers properties = {};  ///< the broker's own, such as a partition or a correlation id
  /// Within what `id` is unique, such as the source of a CloudEvent. Empty: the receiver's source.
  std::string id_scope = {};
};

/// Reads the event of a message by its headers: Postrider's, those of CloudEvents, Debezium's `id`
/// or `Nats-Msg-Id`. A message with none of them is known by its position at the broker. Where no
/// header names an aggregate, the partition key stands for one of the type "key". The body is
/// parsed only if it is a structured CloudEvent, and stays the payload as a whole.
///
/// Errors: `invalid_argument` when there is no id, or the version is not a number.
[[nodiscard]] Result<ReceivedEvent> decode_message(const IncomingMessage& message);

/// Where a producer puts the parts of an event. Each list names places, of which the first that a
/// message has is used: "header:NAME", "json:POINTER", "property:NAME", "key", "topic", "position",
/// or "none". An empty list means the rules of `decode_message`, which also apply to a type or key
/// that is in none of its places.
struct MessageLayout {
  std::vector<std::string> id_from = {};
  std::vector<std::string> type_from = {};
  std::vector<std::string> key_from = {};
};

using MessageDecoder = std::function<Result<ReceivedEvent>(const IncomingMessage&)>;

/// Returns a function for `ReceiverOptions::decode`. Errors: `config_invalid` for an unknown place.
[[nodiscard]] Result<MessageDecoder> make_decoder(const MessageLayout& layout);

/// What becomes of an event whose version is not the next one of its aggregate.
enum class VersionPolicy : std::uint8_t {
  accept,  ///< versions are not checked
  wait,    ///< an early one waits for the missing ones through `retry_delays`; an old one fails
  reject,  ///< it becomes a dead letter at once
};

struct ReceiverOptions {
  std::string consumer;  ///< whose effect it is; the same in all its processes. 1 to 255 bytes
  std::string source;    ///< whose ids these are: the sending service. 1 to 255 bytes

  /// Handlers at a time, each with a thread and a database connection. 1 to 64; 1 suits SQLite.
  std::size_t concurrency = 1;
  std::size_t prefetch = 256;  ///< unacknowledged messages held. 1 to 10,000
  /// Their bytes, exceeded by at most one message. Each is held twice, raw and decoded.
  /// 1 to 1 GiB.
  std::size_t prefetch_bytes = 16U << 20U;

  /// Waits between attempts; after the last one the message is a dead letter. At most 100, each
  /// 1 ms to 30 d.
  std::vector<milliseconds> retry_delays = default_retry_delays();
  /// Whether a dead letter holds back the later messages of its aggregate.
  bool halt_on_failure = true;

  VersionPolicy versions = VersionPolicy::accept;
  std::int64_t first_version = 1;  ///< expected of an aggregate that was never seen. At least 0

  milliseconds poll_interval{1'000};    ///< between looks for due stored messages. 10 ms to 1 h
  milliseconds broker_timeout{10'000};  ///< of one call of the consumer. 100 ms to 10 min

  /// For senders with another layout. An error or exception makes the message a dead letter.
  /// Thread safety: called by several threads at once.
  std::function<Result<ReceivedEvent>(const IncomingMessage&)> decode = decode_message;

  /// The name under which it stores messages. Only receivers of the same queue process those.
  /// Empty: the consumer's own name for what it reads. At most 255 bytes.
  std::string queue = {};

  /// Whether the message and the stack trace of a handler's exception are stored with the message.
  bool keep_errors = true;
};

/// Every fault of `options` at once, one sentence each.
[[nodiscard]] std::vector<std::string> validate(const ReceiverOptions& options);

/// Why a message is stored, beside the codes of handlers.
namespace inbox_code {
inline constexpr std::string_view behind = "behind";            ///< an earlier one is stored
inline constexpr std::string_view redelivered = "redelivered";  ///< stored to count crashes
inline constexpr std::string_view unfinished = "unfinished";    ///< running, or its process died
inline constexpr std::string_view contention = "contention";    ///< deadlocks or lock time-outs
inline constexpr std::string_view version_gap = "version_gap";
inline constexpr std::string_view version_stale = "version_stale";
inline constexpr std::string_view content_conflict = "content_conflict";
/// It is so old that the purge may have deleted its receipt.
inline constexpr std::string_view older_than_receipts = "older_than_receipts";
inline constexpr std::string_view snoozed = "snoozed";
inline constexpr std::string_view undecodable = "undecodable";
inline constexpr std::string_view receiver_crashed = "receiver_crashed";
}  // namespace inbox_code

enum class InboxStatus : std::uint8_t {
  pending,  ///< a receiver processes it when it is due and first in its line
  failed,   ///< a dead letter: it waits for a person
};

[[nodiscard]] std::string_view to_string(InboxStatus status) noexcept;

/// Where a message stands among the stored ones. Those of one key form a *line*, sorted by version
/// and then by arrival.
struct InboxPlace {
  static constexpr std::int64_t unchecked = -1;

  std::string ordering_key;  ///< empty: in no line
  std::int64_t version = unchecked;
  std::string queue = {};           ///< whose receivers process it. Empty: any of its consumer
  std::string receipt_source = {};  ///< the source of its receipt, if that is not the receiver's
};

/// What a receiver decides about a message that it could not process.
struct InboxVerdict {
  InboxStatus status = InboxStatus::pending;
  int attempts = 0;
  std::string failure_code;
  milliseconds delay{0};     ///< until it is due
  bool leaves_line = false;  ///< nothing has to wait for it
  std::string detail = {};   ///< why, for an operator
  ErrorText error = {};      ///< of the handler; it may quote the payload
};

/// A row of `inbox_messages`, without the message itself.
struct InboxEntry {
  std::int64_t id = 0;
  std::string consumer;
  std::string source;
  std::string message_id;
  std::string type;
  InboxPlace place;
  InboxStatus status = InboxStatus::pending;
  int attempts = 0;
  std::string failure_code;
  Timestamp available_at;
  Timestamp received_at;
  std::string failure_detail = {};  ///< only in what `InboxOperations` returns
};

struct StoredMessage {
  InboxEntry entry;
  IncomingMessage message;      ///< key, headers and body as they were delivered
  bool version_waived = false;  ///< a person has overruled the version check
  ErrorText error = {};         ///< of the latest failure
  std::string former_key = {};  ///< its ordering key, if it has left its line
};

/// The newest of the receipts of one consumer and source that the purge has deleted, in
/// milliseconds since 1970. Both are 0 until the purge deletes one.
struct ReceiptHorizon {
  std::int64_t id_time_ms = 0;   ///< the time in the id, among the ids that are a UUIDv7
  std::int64_t received_ms = 0;  ///< the time of processing, among the others
};

/// What is stored of a message and of its line.
struct InboxLine {
  std::optional<std::int64_t> own_id;
  std::optional<std::int64_t> head_id;
  std::int64_t head_version = InboxPlace::unchecked;
  bool head_parked = false;  ///< the head waited behind another, and is not due until it is woken
  ReceiptHorizon horizon = {};
};

/// A search for the stored messages that a receiver should process now.
struct InboxScan {
  std::string consumer;
  std::string source;
  std::string queue;
  bool halt = true;
  std::size_t limit = 0;
  std::string cursor;  ///< that of the previous result
};

struct InboxScanResult {
  std::vector<InboxEntry> due;
  bool more = false;  ///< another scan should follow at once
  std::string cursor = {};
};

}  // namespace postrider
