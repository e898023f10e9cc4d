#pragma once
/// \file
/// The column `source` of `inbox_messages`. It holds the receiver's source and, after the character
/// U+001F, the queue to which the message belongs. Every index of the table starts with it, so each
/// queue has its own lines and its own due messages. A row without a queue belongs to all of them.

#include <cstddef>
#include <string>
#include <string_view>

#include "base/digest.hpp"

namespace postrider {

/// No name can contain it.
inline constexpr char inbox_queue_separator = '\x1f';

struct InboxSource {
  std::string source;
  std::string queue;
};

/// A queue's name that does not fit into the column is replaced by the start of its hash.
[[nodiscard]] inline std::string join_inbox_source(std::string_view source,
                                                   std::string_view queue) {
  constexpr std::size_t column_bytes = 255;
  constexpr std::string_view digits = "0123456789abcdef";
  std::string column(source);
  if (queue.empty() || column.size() + 1 >= column_bytes) return column;
  column.push_back(inbox_queue_separator);
  if (column.size() + queue.size() <= column_bytes) return column.append(queue);
  for (const auto byte : sha256({queue}))
    column.append({digits[byte / 16U], digits[byte % 16U]});
  return column.substr(0, column_bytes);
}

[[nodiscard]] inline InboxSource split_inbox_source(const std::string& column) {
  const auto at = column.find(inbox_queue_separator);
  if (at == std::string::npos) return {column, {}};
  return {column.substr(0, at), column.substr(at + 1)};
}

}  // namespace postrider
