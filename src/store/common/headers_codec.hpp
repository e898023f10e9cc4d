#pragma once
/// \file
/// Headers as the text of one JSON object: how every SQL store keeps them.
///
/// Thread safety: functions without state.

#include <string>
#include <string_view>

#include <postrider/event.hpp>
#include <postrider/result.hpp>

namespace postrider::store {

/// One JSON object with the names in order. Errors: `invalid_argument` for a name or value that is
/// not UTF-8, as JSON has no form for it.
[[nodiscard]] Result<std::string> encode_headers(const Headers& headers);

/// Reads one JSON object.
///
/// Strings are taken as they are. Numbers, `true` and `false`, which people write in raw SQL,
/// become their own text with every digit. A null header is left out, and an object or array
/// becomes its compact JSON text. When a name occurs twice, the last value counts.
///
/// Errors: `invalid_argument` for text that is not one JSON object in UTF-8, or that is too long.
[[nodiscard]] Result<Headers> decode_headers(std::string_view json);

}  // namespace postrider::store
