#include <postrider/attempt.hpp>

#include <utility>

#include "base/utf8.hpp"
#include "values/name_check.hpp"

namespace postrider {

Attempt::Attempt(const Task& task, AttemptDesk& desk, std::stop_token stop)
    : task_(task), desk_(desk), stop_(std::move(stop)) {}

Result<bool> Attempt::is_current() {
  const auto state = touch(update());
  if (!state) return state.error();
  return state->current;
}

Result<AttemptState> Attempt::extend(SaturatedDuration duration) {
  if (duration <= milliseconds(0)) {
    return invalid_value("an attempt cannot be extended by " + std::to_string(duration.count()) +
                         " ms. Give a duration of at least 1 ms.");
  }
  auto asked = update();
  asked.extend = duration;
  return touch(std::move(asked));
}

Result<AttemptState> Attempt::progress(int percent, std::string_view note) {
  if (percent < 0 || percent > 100) {
    return invalid_value("the progress of an attempt is " + std::to_string(percent) +
                         " percent. Give 0 to 100.");
  }
  if (auto checked = check_text("the note of an attempt", note); !checked) return checked.error();
  auto told = update();
  told.percent = percent;
  told.note = utf8_prefix(note, AttemptUpdate::most_note_bytes);
  return touch(std::move(told));
}

Result<AttemptState> Attempt::checkpoint(std::string_view cursor) {
  if (cursor.size() > AttemptUpdate::most_checkpoint_bytes) {
    return over_limit("the checkpoint of an attempt", cursor.size(),
                      AttemptUpdate::most_checkpoint_bytes,
                      "Keep large state in a table of your own and its key here.");
  }
  auto told = update();
  told.checkpoint = cursor;
  return touch(std::move(told));
}

Result<AttemptState> Attempt::touch(AttemptUpdate asked) {
  if (in_transaction_) asked.checkpoint.reset();
  if (!locks_database_) return desk_.touch(std::move(asked));
  if (!asked.extend) return AttemptState{.current = true, .locked = true};
  return Error{ErrorCode::unsupported, Disposition::reject,
               "an attempt cannot be extended while its transaction locks the SQLite database. "
               "Give the job a longer timeout.",
               "sqlite", ""};
}

AttemptUpdate Attempt::update() const {
  AttemptUpdate update;
  update.delivery_id = task_.job.delivery_id;
  update.dispatch_id = dispatch_id();
  return update;
}

}  // namespace postrider
