#include "store/postgres/wal/pgoutput.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "store/common/event_pool.hpp"

namespace postrider::store::postgres {
namespace {

constexpr Timestamp server_epoch{std::chrono::seconds(946'684'800)};  // 2000-01-01

struct EventField {
  std::string_view name;
  std::uint32_t type;  // from pg_type.dat
  std::size_t size;    // 0: any
  bool required;
};

// In the order of `event_from`.
constexpr std::array<EventField, event_columns> event_fields{{
    {"seq", 20, 8, true},
    {"id", 2950, 16, true},
    {"aggregate_type", 25, 0, false},
    {"aggregate_id", 25, 0, false},
    {"aggregate_version", 20, 8, false},
    {"type", 25, 0, true},
    {"payload", 25, 0, false},
    {"payload_bytes", 17, 0, false},
    {"content_type", 25, 0, true},
    {"headers", 25, 0, false},
    {"created_at", 1184, 8, true},
    {"available_at", 1184, 8, false},
    {"slot", 21, 2, false},
}};

using FieldValues = std::array<std::optional<std::string_view>, event_columns>;

template <class Integer>
Integer from_wire(std::string_view bytes) {
  std::uint64_t value = 0;
  for (const char byte : bytes)
    value = value << 8U | static_cast<unsigned char>(byte);
  return static_cast<Integer>(value);
}

// 'infinity' is the greatest integer, and would overflow.
Timestamp time_from_wire(std::string_view bytes) {
  const std::chrono::microseconds since(from_wire<std::int64_t>(bytes));
  return server_epoch + std::min(since, Timestamp::max() - server_epoch);
}

bool fits_field(const EventField& field, const std::optional<std::string_view>& value) {
  if (!value) return !field.required;
  return field.size == 0 || field.size == value->size();
}

EventColumns event_from(const FieldValues& values) {
  const auto& [seq, id, aggregate_type, aggregate_id, version, type, payload, payload_bytes,
               content_type, headers, created_at, available_at, slot] = values;
  std::array<std::uint8_t, 16> id_bytes{};
  std::memcpy(id_bytes.data(), id->data(), id_bytes.size());
  EventColumns read;
  EventView event;
  event.seq = Seq(from_wire<std::int64_t>(*seq));
  event.id = EventId(Uuid(id_bytes));
  event.has_aggregate = aggregate_type || aggregate_id;
  event.aggregate_type = aggregate_type.value_or("");
  event.aggregate_id = aggregate_id.value_or("");
  if (version) event.aggregate_version = from_wire<std::int64_t>(*version);
  event.type = *type;
  event.payload = payload.value_or(payload_bytes.value_or(""));
  event.content_type = *content_type;
  event.headers = read_headers(headers.value_or(""), read.malformed);
  event.created_at = time_from_wire(*created_at);
  if (available_at) event.available_at = time_from_wire(*available_at);
  read.event = make_event(std::move(event));
  RawColumns raw;
  if (slot) raw.slot = from_wire<std::int32_t>(*slot);
  raw.has_aggregate = aggregate_type && aggregate_id;
  raw.has_both_payloads = payload && payload_bytes;
  check_event_columns(read, raw);
  return read;
}

}  // namespace

/// Reads a message from the left. After the first failure everything reads as empty or zero.
class PgoutputDecoder::Cursor {
 public:
  explicit Cursor(std::string_view message) : rest_(message) {}

  std::string_view bytes(std::size_t size) {
    require(size <= rest_.size());
    if (!ok_) return {};
    const auto taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  template <class Integer>
  Integer number() {
    return from_wire<Integer>(bytes(sizeof(Integer)));
  }
  std::string_view name() {
    const auto text = bytes(rest_.find('\0'));
    skip(1);
    return text;
  }
  void skip(std::size_t size) { bytes(size); }
  void require(bool condition) { ok_ = ok_ && condition; }
  [[nodiscard]] bool ok() const { return ok_; }

 private:
  std::string_view rest_;
  bool ok_ = true;
};

PgoutputDecoder::PgoutputDecoder(const SchemaNames& names)
    : schema_(names.schema), table_(names.prefix + "outbox_events") {}

Result<std::optional<WalRecord>> PgoutputDecoder::decode(std::string_view message) {
  Cursor in(message);
  auto record = read_message(in);
  if (in.ok()) return record;
  return Error{ErrorCode::protocol, Disposition::retry,
               "the replication stream cannot be read. If a column of outbox_events was changed, "
               "restore it, then run `postrider source drop wal` and create the source again.",
               "postgres", ""};
}

std::optional<WalRecord> PgoutputDecoder::read_message(Cursor& in) {
  const auto kind = in.number<char>();
  if (kind == 'k') {  // keepalive
    const auto sent = in.number<Lsn>();
    if (xid_) return std::nullopt;
    return WalBoundary{sent};
  }
  in.require(kind == 'w');
  in.skip(24);  // two positions and the time
  return read_change(in);
}

std::optional<WalRecord> PgoutputDecoder::read_change(Cursor& in) {
  switch (in.number<char>()) {
    case 'B':
      in.skip(16);  // position and time of the commit
      xid_ = in.number<std::uint32_t>();
      return std::nullopt;
    case 'C':
      in.skip(9);  // flags and the start of the commit record
      xid_.reset();
      return WalBoundary{in.number<Lsn>()};
    case 'R':
      read_relation(in);
      return std::nullopt;
    case 'I':
      return read_insert(in);
    case 'T':
      return read_truncate(in);
    default:  // types, origins, and changes that somebody added to the publication
      return std::nullopt;
  }
}

// Comes before the first row, and again after each change of the table.
void PgoutputDecoder::read_relation(Cursor& in) {
  const auto relation = in.number<std::uint32_t>();
  const auto schema = in.name();
  const auto table = in.name();
  if (schema != schema_ || table != table_) return;
  relation_ = relation;
  in.skip(1);  // replica identity
  fields_.resize(in.number<std::uint16_t>());
  std::size_t known = 0;
  for (auto& field : fields_) {
    in.skip(1);  // flags
    const auto* const found = std::ranges::find(event_fields, in.name(), &EventField::name);
    const auto type = in.number<std::uint32_t>();
    in.skip(4);  // type modifier
    field = static_cast<std::size_t>(found - event_fields.begin());
    if (found != event_fields.end() && found->type == type) ++known;
  }
  in.require(known == event_fields.size());
}

std::optional<WalRecord> PgoutputDecoder::read_insert(Cursor& in) {
  if (in.number<std::uint32_t>() != relation_) return std::nullopt;
  in.require(xid_ && in.number<char>() == 'N' && in.number<std::uint16_t>() == fields_.size());
  FieldValues values;
  for (const auto field : fields_) {
    const auto form = in.number<char>();
    if (form == 'n') continue;
    const auto value = in.bytes(in.number<std::uint32_t>());
    if (field == values.size()) continue;
    in.require(form == 'b');
    values[field] = value;
  }
  in.require(std::ranges::equal(event_fields, values, fits_field));
  if (!in.ok()) return std::nullopt;
  return WalInsert{*xid_, event_from(values)};
}

std::optional<WalRecord> PgoutputDecoder::read_truncate(Cursor& in) const {
  auto tables = in.number<std::uint32_t>();
  in.skip(1);  // options
  for (; tables > 0 && in.ok(); --tables) {
    if (in.number<std::uint32_t>() == relation_) return WalTruncate{};
  }
  return std::nullopt;
}

std::string encode_feedback(Lsn confirmed, Timestamp now) {
  std::string message(1, 'r');
  const std::int64_t time = (now - server_epoch).count();
  // Written, flushed, applied, and the time.
  for (const std::int64_t value : {confirmed, confirmed, confirmed, time}) {
    for (int shift = 56; shift >= 0; shift -= 8)
      message += static_cast<char>(value >> shift);
  }
  message += '\1';
  return message;
}

}  // namespace postrider::store::postgres
