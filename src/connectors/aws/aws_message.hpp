#pragma once
/// \file
/// Fits arbitrary bytes and headers into what SQS and SNS accept, and takes them out again.
///
/// The services allow ten attributes with restricted names, and only non-empty XML text in values
/// and bodies. Headers that do not fit travel together as a JSON object in `postrider-headers`. A
/// body that does not fit is encoded, and `postrider-encoding` says how.

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/event.hpp>

namespace postrider::aws {

using Attributes = std::vector<std::pair<std::string, std::string>>;

struct Content {
  std::string body;
  Attributes attributes;  ///< all of the data type String

  /// The size as the services count it.
  [[nodiscard]] std::size_t bytes() const noexcept;
};

/// Earlier `headers` take precedence for the ten attributes. Requires: their names are distinct.
[[nodiscard]] Content encode_content(std::string_view body, Attributes headers);

/// Undoes `encode_content`. What it cannot decode stays as it is.
void decode_content(std::string& body, Headers& attributes);

}  // namespace postrider::aws
