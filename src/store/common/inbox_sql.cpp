#include "store/common/inbox_sql.hpp"

#include <charconv>
#include <utility>

#include "base/timestamp_text.hpp"

namespace postrider::store::inbox {
namespace {

InboxEntry entry_of(const Row& row) {
  return {.id = integer_of(row[0]),
          .consumer = row[1],
          .source = row[2],
          .message_id = row[3],
          .type = row[4],
          .place = {row[5], integer_of(row[6])},
          .status = row[7] == "failed" ? InboxStatus::failed : InboxStatus::pending,
          .attempts = static_cast<int>(integer_of(row[8])),
          .failure_code = row[9],
          .available_at = time_of(row[10]),
          .received_at = time_of(row[11])};
}

std::string take_field(std::string_view& packed) {
  const auto length = static_cast<std::size_t>(integer_of(packed));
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

Result<void> execute(const Run& run, const Statement& statement) {
  if (auto rows = run(statement); !rows) return rows.error();
  return {};
}

Result<std::vector<InboxEntry>> entries(const Run& run, const Statement& statement) {
  const auto rows = run(statement);
  if (!rows) return rows.error();
  std::vector<InboxEntry> found;
  std::transform(rows->begin(), rows->end(), std::back_inserter(found), entry_of);
  return found;
}

Result<std::optional<InboxEntry>> lock_entry(const Run& run, std::int64_t id) {
  const auto found = entries(run, {"inbox_messages_lock", {{":id", id}}, entry_columns});
  if (!found) return found.error();
  if (found->empty()) return std::optional<InboxEntry>();
  return std::optional(found->front());
}

Result<std::optional<StoredMessage>> read_message(const Run& run, std::string_view name,
                                                  std::int64_t id) {
  auto rows = run({name, {{":id", id}}, message_columns});
  if (!rows) return rows.error();
  if (rows->empty()) return std::optional<StoredMessage>();
  auto& row = rows->front();
  StoredMessage stored;
  stored.entry = entry_of(row);
  stored.version_waived = row[entry_columns] == "1";
  stored.message.key = std::move(row[entry_columns + 1]);
  stored.message.headers = unpack_headers(row[entry_columns + 2]);
  stored.message.body = std::move(row[entry_columns + 3]);
  return std::optional(std::move(stored));
}

Result<void> advance_version(const Run& run, std::string_view consumer, std::string_view source,
                             const InboxPlace& place) {
  return execute(run, {"inbox_versions_advance",
                       {{":consumer", consumer},
                        {":source", source},
                        {":ordering_key", place.ordering_key},
                        {":version", place.version}}});
}

std::int64_t integer_of(std::string_view text) {
  std::int64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

Timestamp time_of(std::string_view text) {
  return parse_timestamp(text).value_or(Timestamp());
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
