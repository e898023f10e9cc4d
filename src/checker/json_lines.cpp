#include "checker/json_lines.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/timestamp_text.hpp"
#include "base/utf8.hpp"

namespace postrider::checker {
namespace {

using Json = nlohmann::json;

/// Keeps the sum of a time and a delay from overflowing.
constexpr milliseconds longest_delay = std::chrono::days(3650);
constexpr std::size_t most_quoted_bytes = 64;

/// Refers to a member of a record. One list of these drives both reading and writing.
struct Member {
  template <class T>
  Member(std::string_view key, T& target) : name(key), value(&target) {}

  std::string_view name;
  std::variant<bool*, std::int64_t*, std::string*, Timestamp*, DeliveryStatus*,
               std::optional<std::int64_t>*, std::optional<std::string>*, std::optional<Timestamp>*,
               std::vector<milliseconds>*, std::vector<Lane>*, std::vector<StoredPartition>*,
               std::vector<StoredDelivery>*>
      value;
};
using Members = std::vector<Member>;

Members members_of(Tick& r) {
  return {{"now", r.now}, {"jumped", r.jumped}};
}
Members members_of(RouteDeclared& r) {
  return {{"route", r.route}, {"halts", r.halts}, {"retry_delays_ms", r.retry_delays}};
}
Members members_of(Lane& r) {
  return {{"route", r.route}, {"ordering_key", r.ordering_key}};
}
Members members_of(Written& r) {
  return {{"seq", r.seq},
          {"lanes", r.lanes},
          {"digest", r.digest},
          {"partition", r.partition},
          {"available_at", r.available_at}};
}
Members members_of(Leased& r) {
  return {{"partition", r.partition}, {"owner", r.owner}};
}
Members members_of(Sent& r) {
  return {{"seq", r.seq}, {"route", r.route}, {"relay", r.relay}};
}
Members members_of(Arrived& r) {
  return {{"seq", r.seq}, {"route", r.route}, {"digest", r.digest}, {"dispatch_id", r.dispatch_id}};
}
Members members_of(AttemptFailed& r) {
  return {{"seq", r.seq}, {"route", r.route}};
}
Members members_of(Settled& r) {
  return {{"seq", r.seq},
          {"route", r.route},
          {"relay", r.relay},
          {"status", r.status},
          {"generation", r.generation},
          {"attempts", r.attempts},
          {"available_at", r.available_at}};
}
Members members_of(Routed& r) {
  return {{"seq", r.seq}, {"relay", r.relay}};
}
Members members_of(Purged& r) {
  return {{"seq", r.seq}};
}
Members members_of(Quiescent& /*r*/) {
  return {};
}
Members members_of(StoredPartition& r) {
  return {{"partition", r.partition}, {"position", r.position}, {"leased_until", r.leased_until}};
}
Members members_of(StoredPartitions& r) {
  return {{"now", r.now}, {"last_seq", r.last_seq}, {"partitions", r.partitions}};
}
Members members_of(StoredDelivery& r) {
  return {{"route", r.route},
          {"event_id", r.event_id},
          {"status", r.status},
          {"generation", r.generation},
          {"current", r.current},
          {"attempts", r.attempts},
          {"retries", r.retries},
          {"halts", r.halts},
          {"ordering_key", r.ordering_key},
          {"dispatched_at", r.dispatched_at},
          {"finished_at", r.finished_at}};
}
Members members_of(StoredEvent& r) {
  return {{"seq", r.seq},
          {"id", r.id},
          {"aggregate_type", r.aggregate_type},
          {"aggregate_id", r.aggregate_id},
          {"slot", r.slot},
          {"created_at", r.created_at},
          {"routed_at", r.routed_at},
          {"passed", r.passed},
          {"deliveries", r.deliveries}};
}
Members members_of(OrphanDelivery& r) {
  return {{"seq", r.seq}, {"route", r.route}};
}
Members members_of(OrphanLock& r) {
  return {{"resource", r.resource}, {"instance_id", r.instance_id}};
}

Members members_of(Record& record) {
  const auto of_one = [](auto& one) { return members_of(one); };
  return std::visit([&](auto& group) { return std::visit(of_one, group); }, record);
}

/// Each kind with an empty record, in the order of the alternatives of `Record`.
const auto& kinds() {
  static const auto all = std::to_array<std::pair<std::string_view, Record>>({
      {"tick", Tick{}},
      {"route_declared", RouteDeclared{}},
      {"written", Written{}},
      {"leased", Leased{}},
      {"sent", Sent{}},
      {"arrived", Arrived{}},
      {"attempt_failed", AttemptFailed{}},
      {"settled", Settled{}},
      {"routed", Routed{}},
      {"purged", Purged{}},
      {"quiescent", Quiescent{}},
      {"stored_partitions", StoredPartitions{}},
      {"stored_event", StoredEvent{}},
      {"orphan_delivery", OrphanDelivery{}},
      {"orphan_lock", OrphanLock{}},
  });
  static_assert(std::tuple_size_v<decltype(all)> ==
                std::variant_size_v<TraceRecord> + std::variant_size_v<TableRecord>);
  return all;
}

std::string_view kind_of(const Record& record) {
  const auto first = record.index() == 0 ? 0 : std::variant_size_v<TraceRecord>;
  return kinds()[first + std::visit([](const auto& group) { return group.index(); }, record)].first;
}

struct Encoder {
  static Json encode(bool& value) { return value; }
  static Json encode(std::int64_t& value) { return value; }
  static Json encode(std::string& value) { return value; }
  static Json encode(milliseconds& value) { return value.count(); }
  static Json encode(Timestamp& value) { return timestamp_text(value); }
  static Json encode(DeliveryStatus& value) { return to_string(value); }

  template <class T>
  static Json encode(std::optional<T>& value) {
    return value ? encode(*value) : Json();
  }
  template <class T>
  static Json encode(std::vector<T>& values) {
    auto array = Json::array();
    for (auto& value : values)
      array.push_back(encode(value));
    return array;
  }
  template <class T>
  static Json encode(T& record) {
    return object_of(members_of(record));
  }

  static Json object_of(const Members& members) {
    auto object = Json::object();
    for (const auto& [name, value] : members)
      object[std::string(name)] = std::visit([](auto* one) { return encode(*one); }, value);
    return object;
  }
};

/// Each `decode` returns whether the JSON value fits the type.
struct Decoder {
  static bool decode(const Json& json, bool& value) {
    if (json.is_boolean()) json.get_to(value);
    return json.is_boolean();
  }
  static bool decode(const Json& json, std::int64_t& value) {
    if (!json.is_number_integer()) return false;
    json.get_to(value);
    return value >= 0 || !json.is_number_unsigned();
  }
  static bool decode(const Json& json, std::string& value) {
    if (json.is_string()) json.get_to(value);
    return json.is_string();
  }
  static bool decode(const Json& json, milliseconds& value) {
    std::int64_t count = 0;
    if (!decode(json, count)) return false;
    value = milliseconds(count);
    return count >= 0 && value <= longest_delay;
  }
  static bool decode(const Json& json, Timestamp& value) {
    return decode_text(json, value, parse_timestamp);
  }
  static bool decode(const Json& json, DeliveryStatus& value) {
    return decode_text(json, value, parse_delivery_status);
  }

  template <class T>
  static bool decode(const Json& json, std::optional<T>& value) {
    return json.is_null() || decode(json, value.emplace());
  }
  template <class T>
  static bool decode(const Json& json, std::vector<T>& values) {
    const auto append = [&](const Json& item) { return decode(item, values.emplace_back()); };
    return json.is_array() && std::all_of(json.begin(), json.end(), append);
  }
  template <class T>
  static bool decode(const Json& json, T& record) {
    return json.is_object() && !first_bad_member(json, members_of(record));
  }

  template <class T, class Parse>
  static bool decode_text(const Json& json, T& value, Parse parse) {
    if (!json.is_string()) return false;
    const auto parsed = parse(json.get_ref<const std::string&>());
    if (parsed) value = *parsed;
    return parsed.has_value();
  }

  static std::optional<std::string> first_bad_member(const Json& object, const Members& members) {
    for (const auto& item : object.items()) {
      const auto member = std::ranges::find(members, item.key(), &Member::name);
      const auto fits = [&](auto* value) { return decode(item.value(), *value); };
      if (member == members.end() || !std::visit(fits, member->value)) return item.key();
    }
    return std::nullopt;
  }
};

Error bad_record(const std::string& why) {
  return {ErrorCode::invalid_argument, Disposition::reject,
          why + ". Write records as docs/internals/checker.md describes them.", "history", ""};
}

}  // namespace

std::string to_line(Record record) {
  auto object = Encoder::object_of(members_of(record));
  object["kind"] = kind_of(record);
  return object.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Result<Record> parse_line(std::string_view line) {
  auto object = Json::parse(line, nullptr, false);
  if (!object.is_object()) return bad_record("the line is not a JSON object");
  const auto kind = std::ranges::find_if(
      kinds(), [&](const auto& known) { return object["kind"] == Json(known.first); });
  if (kind == kinds().end()) return bad_record("'kind' is missing or unknown");
  object.erase("kind");
  auto record = kind->second;
  if (const auto name = Decoder::first_bad_member(object, members_of(record))) {
    return bad_record("'" + clean_text(*name, most_quoted_bytes) +
                      "' is unknown or has a bad value");
  }
  return record;
}

}  // namespace postrider::checker
