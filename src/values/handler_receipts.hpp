#pragma once
/// \file
/// What `postrider receive` and a handler that writes its own receipts tell each other.

#include <string_view>

namespace postrider {

/// The code of a success whose handler has committed the message's receipt.
inline constexpr std::string_view receipt_written_code = "receipt_written";

/// Marks the event of a task whose message may share a transaction; see message_origin.hpp.
inline constexpr std::string_view share_pseudo_header = "\nshare";

}  // namespace postrider
