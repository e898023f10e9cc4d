#include "config/duration.hpp"

#include <fmt/format.h>

#include "config/typed_text.hpp"

namespace postrider::config {

bool lacks_unit(std::string_view text) {
  return parse_integer(text).value_or(0) > 0;
}

std::string missing_unit_text(std::string_view name, std::string_view number) {
  return fmt::format(R"({0} is {1} without a unit. Write "{1}d" for days, or "{1}s" for seconds.)",
                     name, trimmed(number));
}

}  // namespace postrider::config
