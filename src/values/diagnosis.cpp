#include <postrider/diagnosis.hpp>

namespace postrider {

std::string_view to_string(FindingSeverity severity) noexcept {
  switch (severity) {
    case FindingSeverity::note:
      return "note";
    case FindingSeverity::warning:
      return "warning";
    case FindingSeverity::error:
      return "error";
  }
  return "unknown";
}

}  // namespace postrider
