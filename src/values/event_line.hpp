#pragma once
#include <string>
#include <string_view>

#include <postrider/event.hpp>
#include <postrider/job.hpp>
#include <postrider/result.hpp>

namespace postrider {

/// Marks an event for the archive, whose lines have the field `erased_at`. The value is that time,
/// or empty. It is not written as a header.
inline constexpr std::string_view erased_at_pseudo_header = "\nerased_at";

/// One event as one line of JSON with its newline, in the format of docs/integrations/file.md.
///
/// Errors: `invalid_argument` when a text other than the payload is not valid UTF-8: a JSON string
/// cannot hold it unchanged, and changing it silently would be worse.
[[nodiscard]] Result<std::string> event_line(const Event& event);

/// The same for the event of a task, which may be a received message. Requires: it has an event.
[[nodiscard]] Result<std::string> task_line(const Task& task);
/// The id of a task's event. That of a received message need not be a UUID.
[[nodiscard]] std::string event_id_text(const Task& task);

}  // namespace postrider
