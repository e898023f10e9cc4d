#include "store/sql/inbox/inbox_rows.hpp"

#include <charconv>
#include <utility>

namespace postrider::store::inbox {
namespace {

constexpr int entry_columns = 12;

std::string take_field(std::string_view& packed) {
  std::size_t length = 0;
  std::from_chars(packed.data(), packed.data() + packed.size(), length);
  const auto colon = packed.find(':');
  packed.remove_prefix(colon == std::string_view::npos ? packed.size() : colon + 1);
  std::string field(packed.substr(0, length));
  packed.remove_prefix(field.size());
  return field;
}

Headers unpack_headers(std::string_view packed) {
  Headers headers;
  while (!packed.empty()) {
    auto name = take_field(packed);
    headers.emplace(std::move(name), take_field(packed));
  }
  return headers;
}

}  // namespace

InboxEntry read_entry(const Query& row) {
  return {.id = row.integer(0),
          .consumer = row.text(1),
          .source = row.text(2),
          .message_id = row.text(3),
          .type = row.text(4),
          .place = {row.text(5), row.integer(6)},
          .status = row.text(7) == "failed" ? InboxStatus::failed : InboxStatus::pending,
          .attempts = static_cast<int>(row.integer(8)),
          .failure_code = row.text(9),
          .available_at = row.time(10).value_or(Timestamp()),
          .received_at = row.time(11).value_or(Timestamp())};
}

Result<std::optional<InboxEntry>> lock_entry(Session& session, std::int64_t id) {
  return session.named("inbox_messages_lock").bind(":id", id).first(read_entry);
}

Result<std::optional<StoredMessage>> read_message(Session& session, std::string_view statement,
                                                  std::int64_t id) {
  return session.named(statement).bind(":id", id).first([](const Query& row) {
    StoredMessage stored;
    stored.entry = read_entry(row);
    stored.version_waived = row.integer(entry_columns) != 0;
    stored.message.key = row.text(entry_columns + 1);
    stored.message.headers = unpack_headers(row.text(entry_columns + 2));
    stored.message.body = row.text(entry_columns + 3);
    return stored;
  });
}

Result<void> advance_version(Session& session, std::string_view consumer, std::string_view source,
                             const InboxPlace& place) {
  auto row = session.named("inbox_versions_advance");
  row.bind(":consumer", consumer).bind(":source", source);
  return row.bind(":ordering_key", place.ordering_key).bind(":version", place.version).run();
}

std::string pack_headers(const Headers& headers) {
  std::string packed;
  for (const auto& [name, value] : headers) {
    packed.append(std::to_string(name.size())).append(":").append(name);
    packed.append(std::to_string(value.size())).append(":").append(value);
  }
  return packed;
}

}  // namespace postrider::store::inbox
