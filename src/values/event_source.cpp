#include "values/event_source.hpp"

namespace postrider {

std::string_view to_string(EventSource source) noexcept {
  switch (source) {
    case EventSource::poll:
      return "poll";
    case EventSource::adaptive:
      return "adaptive";
    case EventSource::notify:
      return "notify";
    case EventSource::automatic:
      return "auto";
    case EventSource::wal:
      return "wal";
  }
  return "poll";
}

std::optional<EventSource> parse_event_source(std::string_view text) noexcept {
  using enum EventSource;
  for (const auto source : {poll, adaptive, notify, wal, automatic}) {
    if (to_string(source) == text) return source;
  }
  return std::nullopt;
}

std::string_view to_string(Mark mark) noexcept {
  switch (mark) {
    case Mark::row:
      return "row";
    case Mark::delete_row:
      return "delete";
    case Mark::cursor:
      return "cursor";
  }
  return "row";
}

std::optional<Mark> parse_mark(std::string_view text) noexcept {
  for (const auto mark : {Mark::row, Mark::delete_row, Mark::cursor}) {
    if (to_string(mark) == text) return mark;
  }
  return std::nullopt;
}

}  // namespace postrider
