#include "store/sql/inbox/inbox_envelope.hpp"

#include <array>
#include <charconv>
#include <cstddef>
#include <utility>

namespace postrider::store::inbox {
namespace {

constexpr std::string_view end_of_headers = "|0:0:";
constexpr std::string_view property_prefix = "property:";
// The rollback of migration 016 expects `in_parts` to come first.
constexpr std::array<std::pair<std::string_view, std::string StoredEnvelope::*>, 10> named_fields{
    {{"in_parts", &StoredEnvelope::in_parts},
     {"topic", &StoredEnvelope::topic},
     {"position", &StoredEnvelope::position},
     {"receipt_source", &StoredEnvelope::receipt_source},
     {"detail", &StoredEnvelope::detail},
     {"detail_code", &StoredEnvelope::detail_code},
     {"error_type", &StoredEnvelope::error_type},
     {"error_message", &StoredEnvelope::error_message},
     {"error_stack", &StoredEnvelope::error_stack},
     {"former_key", &StoredEnvelope::former_key}}};

std::string take_field(std::string_view& packed) {
  std::size_t length = 0;
  std::from_chars(packed.data(), packed.data() + packed.size(), length);
  const auto colon = packed.find(':');
  packed.remove_prefix(colon == std::string_view::npos ? packed.size() : colon + 1);
  std::string field(packed.substr(0, length));
  packed.remove_prefix(field.size());
  return field;
}

void append_pair(std::string& packed, std::string_view name, std::string_view value) {
  packed.append(std::to_string(name.size())).append(":").append(name);
  packed.append(std::to_string(value.size())).append(":").append(value);
}

}  // namespace

std::string pack_envelope(const StoredEnvelope& envelope) {
  std::string packed;
  for (const auto& [name, value] : envelope.headers)
    append_pair(packed, name, value);
  packed.append(end_of_headers);
  for (const auto& [name, field] : named_fields) {
    if (!(envelope.*field).empty()) append_pair(packed, name, envelope.*field);
  }
  for (const auto& [name, value] : envelope.properties)
    append_pair(packed, std::string(property_prefix) + name, value);
  return packed;
}

StoredEnvelope unpack_envelope(std::string_view packed) {
  StoredEnvelope envelope;
  while (!packed.empty() && !packed.starts_with(end_of_headers)) {
    auto name = take_field(packed);
    envelope.headers.emplace(std::move(name), take_field(packed));
  }
  while (!packed.empty()) {
    const auto name = take_field(packed);
    const auto value = take_field(packed);
    if (name.starts_with(property_prefix))
      envelope.properties.emplace(name.substr(property_prefix.size()), value);
    for (const auto& [known, field] : named_fields) {
      if (name == known) envelope.*field = value;
    }
  }
  return envelope;
}

}  // namespace postrider::store::inbox
