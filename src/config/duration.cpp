#include "config/duration.hpp"

#include "config/typed_text.hpp"

namespace postrider::config {

bool lacks_unit(std::string_view text) {
  return parse_integer(text).value_or(0) > 0;
}

}  // namespace postrider::config
