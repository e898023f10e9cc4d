#include "features/replay/replay_service.hpp"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <map>
#include <mutex>
#include <utility>

#include "features/replay/replay_table.hpp"

namespace postrider::replay {
namespace {

constexpr std::size_t max_concurrent_replays = 4;
constexpr milliseconds delay_after_error{5000};
constexpr milliseconds max_poll_timeout{2000};  // A relay that stops waits for a running poll.

void sleep_unless_stopped(const std::stop_token& stop, milliseconds duration) {
  std::mutex mutex;
  std::condition_variable_any never_notified;
  std::unique_lock lock(mutex);
  never_notified.wait_for(lock, stop, duration, [] { return false; });
}

class ReplayService {
 public:
  explicit ReplayService(ServiceOptions options)
      : options_(std::move(options)), tables_(options_.make_table_reader()) {}

  void run(const std::stop_token& stop) {
    bool denied = false;
    while (!stop.stop_requested()) {
      const auto polled = poll();
      // The relay itself reports an unavailable database, but it needs no privilege on replays.
      const bool now_denied = !polled && polled.error().code == ErrorCode::permission_denied;
      if (now_denied && !denied) options_.on_error(polled.error());
      denied = now_denied;
      sleep_unless_stopped(stop, polled ? options_.poll_interval : delay_after_error);
    }
    for (auto& [id, worker] : workers_)
      worker.thread.request_stop();
  }

 private:
  struct Worker {
    std::atomic<bool> ended = false;
    RunConnections connections;
    std::jthread thread;
  };

  [[nodiscard]] Deadline deadline() const {
    return Deadline::after(std::min(options_.run.store_timeout, max_poll_timeout));
  }

  Result<void> poll() {
    std::erase_if(workers_, [](const auto& entry) { return entry.second.ended.load(); });
    if (!has_table_) {
      const auto found = has_replay_table(*tables_, deadline());
      if (!found) return found.error();
      if (!*found) return {};
    }
    ReplayFilter filter;
    filter.state = state::running;
    const auto replays = list_replays(*tables_, filter, deadline());
    has_table_ = replays.ok();
    if (!replays) return replays.error();
    for (auto each = replays->rbegin(); each != replays->rend(); ++each) {
      if (workers_.size() >= max_concurrent_replays) break;
      if (!each->may_send() || each->is_leased() || workers_.contains(each->id)) continue;
      if (auto started = start(*each); !started) return started;
    }
    return {};
  }

  Result<void> start(const Replay& seen) {
    const auto target = std::ranges::find_if(
        options_.routes, [&](const ReplayRoute& each) { return each.route.name == seen.route; });
    if (target == options_.routes.end()) return {};  // Another relay may have this route.
    auto database = options_.make_database();
    const auto taken =
        take_lease(*database, seen, options_.relay_name, options_.run.lease_time, deadline());
    if (!taken) return taken.error();
    if (!taken->has_value()) return {};
    auto& worker = workers_[seen.id];
    worker.connections = {options_.make_table_reader(), std::move(database),
                          target->make_publisher()};
    worker.thread = std::jthread(
        [this, &worker, route = &target->route, leased = **taken](const std::stop_token& stop) {
          options_.on_start(leased);
          const auto ended = send_replay(leased, *route, worker.connections, options_.run, stop);
          if (ended) {
            options_.on_end(*ended);
          } else {
            options_.on_error(ended.error());
            sleep_unless_stopped(stop, delay_after_error);  // Other relays may try meanwhile.
          }
          worker.ended = true;
        });
    return {};
  }

  const ServiceOptions options_;
  const std::unique_ptr<TableReader> tables_;
  bool has_table_ = false;
  std::map<std::int64_t, Worker> workers_;
};

}  // namespace

std::jthread start_replay_service(ServiceOptions options) {
  return std::jthread([own = std::move(options)](const std::stop_token& stop) mutable {
    ReplayService(std::move(own)).run(stop);
  });
}

}  // namespace postrider::replay
