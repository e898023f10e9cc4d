#include "store/postgres/jobs/postgres_job_listener.hpp"

#include <poll.h>

#include <algorithm>
#include <cstdint>
#include <thread>
#include <utility>

namespace postrider::store::postgres {
namespace {

// Every role may NOTIFY, and every wake-up costs a take: after a burst, 500 a second at most.
constexpr milliseconds wake_interval{2};
constexpr int wake_burst = 50;
// The longest wait behind a pooler in transaction mode, where no notification can arrive.
constexpr milliseconds pooled_poll_interval{250};

bool concerns(const std::vector<std::string>& said, const std::vector<std::string>& queues) {
  return std::any_of(said.begin(), said.end(), [&](const auto& queue) {
    return std::find(queues.begin(), queues.end(), queue) != queues.end();
  });
}

}  // namespace

PostgresJobListener::PostgresJobListener(PostgresOptions options)
    : connection_(std::move(options), Use::relay) {
  connection_.keep_session(Loan::listener);
}

Result<void> PostgresJobListener::listen(Deadline deadline) {
  const auto kept = connection_.keeps_session(deadline);
  if (!kept) return kept.error();
  if (!*kept) {
    only_polls_ = true;
    connection_.close();
    return {};
  }
  if (auto begun = connection_.begin(deadline); !begun) return begun;
  const auto channel = connection_.run(std::vector<Call>{{"jobs_channel"}}, deadline);
  if (!channel) return channel.error();
  if (channel->at(0).empty()) return {};
  // A name that we made: letters, digits and '_'.
  const auto sql = "LISTEN " + std::string(channel->at(0).text(0, 0));
  if (auto told = connection_.run_script(sql, "LISTEN", deadline); !told) return told;
  if (auto committed = connection_.commit(deadline); !committed) return committed;
  listening_ = true;
  return {};
}

void PostgresJobListener::pace() {
  const auto now = system_clock().steady();
  next_wake_ = std::max(next_wake_ + wake_interval, now - wake_burst * wake_interval);
  std::this_thread::sleep_for(next_wake_ - now);
}

Result<void> PostgresJobListener::await(const std::vector<std::string>& queues, Deadline deadline) {
  if (wake_.silence() || deadline.passed()) return {};
  if (only_polls_) {
    pollfd waiting{wake_.descriptor(), POLLIN, 0};
    ::poll(&waiting, 1,
           static_cast<int>(std::min(deadline.remaining(), pooled_poll_interval).count()));
    static_cast<void>(wake_.silence());
    return {};
  }
  if (!listening_) {
    auto begun = listen(deadline);
    if (!begun && begun.error().code != ErrorCode::timeout) return begun;
    return {};
  }
  pace();
  for (;;) {
    const auto wait = rechecks_.limit(deadline.remaining(), system_clock().steady());
    const auto said = connection_.await_notification(wake_.descriptor(), Deadline::after(wait));
    if (!said) {
      listening_ = false;
      return listen(deadline);
    }
    const auto now = system_clock().steady();
    const bool is_ours = concerns(*said, queues);
    if (announces_silent_writers(*said)) is_ours ? rechecks_.restart(now) : rechecks_.extend(now);
    const bool is_due = rechecks_.take_due(now);
    if (wake_.silence() || is_ours || is_due || deadline.passed()) return {};
  }
}

}  // namespace postrider::store::postgres
