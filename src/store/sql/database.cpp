#include "store/sql/database.hpp"

#include "base/try.hpp"
#include "store/sql/connection.hpp"

namespace postrider::store {

SqlDialect Database::dialect() const {
  return reader_->sql_dialect();
}

Result<void> Database::transact(Deadline deadline, const Work& work) {
  return writer_->write(deadline, [&] { return work(*writer_); });
}

Result<SqlAnswer> Database::select(const SqlCall& call, Deadline deadline) {
  // A poll that has just found nothing in a read-only transaction is repeated without one.
  const bool is_poll = std::exchange(found_nothing_, {}) == call.text;
  SqlAnswer answer;
  if (is_poll && dialect() == SqlDialect::postgres) {
    POSTRIDER_TRY(reader_->ready(deadline));
    answer = POSTRIDER_TRY(reader_->run(call));
  } else {
    auto answers = POSTRIDER_TRY(select_all({&call, 1}, deadline));
    answer = std::move(answers.front());
  }
  if (answer.rows.empty()) found_nothing_ = call.text;
  return answer;
}

Result<std::vector<SqlAnswer>> Database::select_all(std::span<const SqlCall> calls,
                                                    Deadline deadline) {
  return reader_->read(deadline, [&] { return reader_->run_all(calls, Then::commit); });
}

}  // namespace postrider::store
