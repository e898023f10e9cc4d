#pragma once
/// \file
/// Finds the mistakes of markup that come from putting unescaped values into a text. It errs on the
/// side of accepting: Telegram has the last word, and its grammar grows.

#include <string>
#include <string_view>

#include <postrider/result.hpp>

namespace postrider::telegram {

/// `text` without its markup, and never longer than what Telegram would show. `parse_mode` is
/// "html" or "markdownv2".
///
/// Errors: `invalid_argument` with the offset of the mistake; the text is not quoted.
[[nodiscard]] Result<std::string> strip_markup(std::string_view text, std::string_view parse_mode);

}  // namespace postrider::telegram
