#pragma once
#include <string_view>

#include <postrider/event.hpp>
#include <postrider/result.hpp>

namespace postrider::runtime {

/// Reads one record of the JSON Lines format (docs/integrations/file.md) as an event to be written.
///
/// A payload that is a string gives the payload's bytes; any other JSON value is taken exactly as
/// it is written. A field that is null counts as absent. Unknown and repeated fields are refused.
/// `seq` is not taken over, because the database assigns it.
/// Errors: `invalid_argument`, saying which field; never a value.
[[nodiscard]] Result<NewEvent> parse_event_record(std::string_view line);

/// RFC 4648 with padding and nothing else; empty when `text` is not that.
[[nodiscard]] std::optional<std::string> decode_base64(std::string_view text);

}  // namespace postrider::runtime
