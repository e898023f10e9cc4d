#include <postrider/message_format.hpp>

namespace postrider {

std::string_view to_string(MessageFormat format) noexcept {
  switch (format) {
    case MessageFormat::plain:
      return "plain";
    case MessageFormat::cloudevents:
      return "cloudevents";
    case MessageFormat::cloudevents_structured:
      return "cloudevents_structured";
    case MessageFormat::debezium:
      return "debezium";
    case MessageFormat::lean:
      return "lean";
  }
  return "plain";
}

std::optional<MessageFormat> parse_message_format(std::string_view text) noexcept {
  for (const auto format : message_formats) {
    if (to_string(format) == text) return format;
  }
  return std::nullopt;
}

}  // namespace postrider
