#include "connectors/common/address_check.hpp"

#include <fmt/format.h>

namespace postrider::publisher {

Result<std::string> check_address(std::string_view noun, const EventTemplate& address,
                                  const Event* event, const AddressLookup& look_up) {
  if (event == nullptr && !address.is_constant()) {
    return fmt::format("Connected. The {} was not checked, because it depends on the event.", noun);
  }
  const auto name = event != nullptr ? address.render(*event) : address.render(Event{});
  if (!name) return name.error();
  const auto found = look_up(*name);
  if (found) return "Connected. " + *found;
  if (found.error().code != ErrorCode::permission_denied) return found.error();
  return fmt::format("Connected. The {} was not checked, because this user may not look it up.",
                     noun);
}

}  // namespace postrider::publisher
