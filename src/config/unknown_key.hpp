#pragma once
#include <string>

#include "config/document.hpp"

namespace postrider::config {

/// Explains an entry of the file that is not a key, and suggests what may have been meant.
[[nodiscard]] std::string unknown_key(const Entry& entry);

}  // namespace postrider::config
