#pragma once
/// \file
/// Decides whether a payload claims to be JSON, and whether it is.

#include <string_view>

#include <postrider/result.hpp>

namespace postrider {

/// Whether the media type is application/json, or another that ends in "/json" or "+json".
[[nodiscard]] bool declares_json(std::string_view content_type);

/// Whether `text` is exactly one JSON value in UTF-8, without a byte order mark.
[[nodiscard]] bool is_json_text(std::string_view text);

/// The same check. Errors: `invalid_argument`, which names `what` and the position, and never
/// quotes the text.
[[nodiscard]] Result<void> check_json(std::string_view what, std::string_view text);

}  // namespace postrider
