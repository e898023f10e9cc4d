#include <array>

#include <postrider/target_store.hpp>

#include "values/parse_word.hpp"

namespace postrider {

std::string_view to_string(TargetState state) noexcept {
  switch (state) {
    case TargetState::dead:
      return "dead";
    case TargetState::moved:
      return "moved";
    case TargetState::throttled:
      return "throttled";
  }
  return "dead";
}

std::optional<TargetState> parse_target_state(std::string_view text) noexcept {
  return parse_word(text,
                    std::array{TargetState::dead, TargetState::moved, TargetState::throttled});
}

}  // namespace postrider
