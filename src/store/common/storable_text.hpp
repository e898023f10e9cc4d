#pragma once
/// \file
/// What handlers say may be any bytes, and must not make the statement that stores it fail.

#include <algorithm>
#include <string>
#include <string_view>

#include "base/utf8.hpp"

namespace postrider::store {

/// With '?' for NUL, and for each byte that is not part of valid UTF-8.
[[nodiscard]] inline std::string storable_text(std::string_view text) {
  std::string storable(text);
  std::replace(storable.begin(), storable.end(), '\0', '?');
  // A replaced byte cannot make a sound one before it unsound, so the search goes on behind it.
  for (std::size_t from = 0;;) {
    const auto at = first_invalid_utf8(std::string_view(storable).substr(from));
    if (!at) return storable;
    from += *at;
    storable[from++] = '?';
  }
}

}  // namespace postrider::store
