#pragma once
/// \file
/// The part of `Publisher::check_destination` that brokers with templates for addresses share.

#include <functional>
#include <string>
#include <string_view>

#include <postrider/event.hpp>
#include <postrider/result.hpp>

#include "values/event_template.hpp"

namespace postrider::publisher {

/// Asks the broker about a topic, subject or stream, and returns a sentence about it.
using AddressLookup = std::function<Result<std::string>(const std::string& address)>;

/// Looks up the address of `event`, which may be null, after a successful login. `noun` is "topic"
/// or the like. A lookup that is not permitted is no error, because sending may still be.
[[nodiscard]] Result<std::string> check_address(std::string_view noun, const EventTemplate& address,
                                                const Event* event, const AddressLookup& look_up);

}  // namespace postrider::publisher
