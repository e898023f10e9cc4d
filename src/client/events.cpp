#include "client/events.hpp"

#include "base/base64.hpp"
#include "base/utf8.hpp"
#include "store/common/headers_codec.hpp"
#include "store/common/outbox_writing.hpp"
#include "store/sql/outbox/writing.hpp"
#include "store/sql/rows.hpp"

namespace postrider {
namespace client {
namespace {

/// Returns an element of the argument of postrider_emit_events.
FieldValue fields_of(const NewEvent& event, std::optional<milliseconds> delay) {
  FieldMembers fields;
  const auto put = [&](const char* name, auto value) {
    fields.emplace_back().name.append(name);
    fields.back().value.content = std::move(value);
  };
  put("id", event.id->value().to_string());
  put("type", event.type);
  put("content_type", event.content_type);
  if (is_text(event.payload)) {
    put("payload", event.payload);
  } else {
    put("payload_base64", encode_base64(event.payload));
  }
  if (event.aggregate) {
    put("aggregate_type", event.aggregate->type);
    put("aggregate_id", event.aggregate->id);
  }
  if (event.aggregate_version) put("aggregate_version", *event.aggregate_version);
  if (!event.headers.empty()) put("headers", store::encode_headers(event.headers).value());
  if (event.available_at) put("available_at", to_field(*event.available_at).content);
  if (event.created_at) put("created_at", to_field(*event.created_at).content);
  if (delay) put("delay_ms", std::int64_t{delay->count()});
  return {std::move(fields)};
}

/// The usual case, which spares the server the JSON and the sorting of locks.
void write_one_on_postgres(store::Session& session, const NewEvent& event) {
  auto row = statement(session, "write_one_event");
  row.bind_id(":id", event.id->value()).bind(":type", event.type);
  row.bind(":content_type", event.content_type);
  if (is_text(event.payload)) {
    row.bind(":payload", event.payload);
  } else {
    row.bind_bytes(":payload_bytes", event.payload);
  }
  if (event.aggregate)
    row.bind(":aggregate_type", event.aggregate->type).bind(":aggregate_id", event.aggregate->id);
  // A `SqlDriver` would get a number as a literal, and prepare a statement for each version.
  if (event.aggregate_version) row.bind(":version", std::to_string(*event.aggregate_version));
  if (!event.headers.empty()) row.bind(":headers", store::encode_headers(event.headers).value());
  static_cast<void>(row.run());
  check_written(row);
  if (session.changes() != 1) throw Exception(store::nothing_written(session.origin()));
}

void write_on_postgres(store::Session& session, std::span<const NewEvent> events,
                       std::optional<milliseconds> delay) {
  const auto& first = events.front();
  if (events.size() == 1 && !delay && !first.available_at && !first.created_at)
    return write_one_on_postgres(session, first);
  FieldItems rows;
  for (const auto& event : events)
    rows.push_back(fields_of(event, delay));
  auto call = statement(session, "write_events");
  call.bind(":events", json_codec().encode({std::move(rows)}).value());
  const bool is_short = call.next() && call.integer(0) != std::ssize(events);
  check_written(call);
  if (is_short) throw Exception(store::nothing_written(session.origin()));
}

/// Returns the delay, which only the database can turn into a time.
std::optional<milliseconds> apply_options(const AddOptions& options, NewEvent& event) {
  if (options.aggregate != Aggregate()) event.aggregate = options.aggregate;
  if (options.version) event.aggregate_version = options.version;
  if (options.id) event.id = options.id;
  for (const auto& [name, value] : options.headers)
    event.headers[name] = value;
  const auto due = due_of(options.delay, options.at);
  if (due) event.available_at = due->at;
  return due && !due->at ? std::optional(due->in) : std::nullopt;
}

/// Returns what `write` returns or throws, and keeps the first error.
template <class Write>
Result<std::invoke_result_t<Write>> result_of_write(std::optional<Error>& first, Write write) {
  try {
    return write();
  } catch (const Exception& failure) {
    if (!first) first = failure.error();
    return failure.error();
  }
}

}  // namespace

bool is_text(std::string_view payload) {
  return payload.find('\0') == std::string_view::npos && !first_invalid_utf8(payload);
}

std::optional<RequestKey> key_of(const NewEvent& event, const std::string& scope,
                                 const std::optional<std::string>& key) {
  if (!key) return std::nullopt;
  RequestKey request{{scope, *key}, content_hash(event)};
  check(request.key).value();
  return request;
}

void complete(NewEvent& event, const EventLimits& limits) {
  if (!event.id) event.id = EventId(next_id());
  TraceScope::inject(event.headers);
  check(event, limits).value();
}

void write_events(store::Session& session, std::span<const NewEvent> events,
                  std::optional<milliseconds> delay) {
  if (session.dialect() == store::Dialect::postgres)
    return in_parts(events, [&](auto part) { write_on_postgres(session, part, delay); });
  std::vector<NewEvent> delayed;
  if (delay) {
    const auto due = session.now(std::nullopt).value() + *delay;
    for (const auto& event : events)
      delayed.emplace_back(event).available_at = event.available_at.value_or(due);
    events = delayed;
  }
  std::vector<EventId> ids;
  for (const auto& event : events)
    ids.push_back(*event.id);
  session.insert_events(events, ids).value();
}

}  // namespace client

EventId add(const Transaction& tx, NewEvent event, const AddOptions& options) {
  const auto delay = client::apply_options(options, event);
  const auto key = client::key_of(event, options.idempotency_scope, options.idempotency_key);
  client::complete(event, tx.limits());
  auto& session = client::session_of(tx);
  std::optional<EventId> earlier;
  if (key) {
    client::atomically(session, [&] {
      earlier = store::claim_key(session, key->key, key->hash, *event.id).value();
      if (!earlier) client::write_events(session, {&event, 1}, delay);
    });
  } else {
    client::write_events(session, {&event, 1}, delay);
  }
  return earlier.value_or(*event.id);
}

std::vector<EventId> add_all(const Transaction& tx, std::vector<NewEvent> events,
                             const AddOptions& options) {
  if (options.id || options.version || options.idempotency_key)
    client::refuse(
        "a batch cannot share an id, a version or an idempotency key. Call add for each event.");
  std::vector<EventId> ids;
  std::optional<milliseconds> delay;
  for (auto& event : events) {
    delay = client::apply_options(options, event);
    client::complete(event, tx.limits());
    ids.push_back(*event.id);
  }
  auto& session = client::session_of(tx);
  if (!events.empty())
    client::atomically(session, [&] { client::write_events(session, events, delay); });
  return ids;
}

Result<EventId> Outbox::add(const NewEvent& event) {
  return client::result_of_write(failure_, [&] { return postrider::add(*tx_, event); });
}

Result<EventId> Outbox::add(const NewEvent& event, const IdempotencyKey& key) {
  const AddOptions options{.idempotency_key = key.key, .idempotency_scope = key.scope};
  return client::result_of_write(failure_, [&] { return postrider::add(*tx_, event, options); });
}

Result<std::vector<EventId>> Outbox::add_all(std::span<const NewEvent> events) {
  return client::result_of_write(failure_, [&] {
    return postrider::add_all(*tx_, std::vector<NewEvent>(events.begin(), events.end()));
  });
}

}  // namespace postrider
