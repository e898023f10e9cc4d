#include <algorithm>
#include <optional>
#include <utility>

#include <postrider/codec.hpp>
#include <postrider/typed_event.hpp>

#include "base/text.hpp"

namespace postrider {
namespace {

std::optional<Error> find_denied(const FieldValue& value, const std::vector<std::string>& names) {
  if (const auto* items = std::get_if<FieldItems>(&value.content)) {
    for (std::size_t i = 0; i < items->size(); ++i) {
      if (auto denied = find_denied((*items)[i], names)) return in_item(i, *std::move(denied));
    }
  } else if (const auto* members = std::get_if<FieldMembers>(&value.content)) {
    for (const auto& [name, member] : *members) {
      if (std::binary_search(names.begin(), names.end(), lower_case(name))) {
        return in_field(name, field_error("is not allowed in an event. Send a reference instead."));
      }
      if (auto denied = find_denied(member, names)) return in_field(name, *std::move(denied));
    }
  }
  return std::nullopt;
}

}  // namespace

FieldDenyList::FieldDenyList(const Codec& inner, std::vector<std::string> names) : inner_(&inner) {
  for (auto& name : names)
    names_.push_back(lower_case(name));
  std::sort(names_.begin(), names_.end());
}

Result<std::string> FieldDenyList::encode(const FieldValue& value) const {
  if (auto denied = find_denied(value, names_)) return *std::move(denied);
  return inner_->encode(value);
}

}  // namespace postrider
