// Jobs as coroutines of Boost.Asio. A hundred of them wait at once on the main thread's event loop.
#include <chrono>
#include <iostream>
#include <memory>
#include <stop_token>
#include <thread>
#include <utility>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <postrider/app.hpp>

#include "common/temporary_folder.hpp"

namespace asio = boost::asio;
using namespace std::chrono_literals;  // NOLINT(google-global-names-in-headers)

struct Reminder {
  int order;
};
POSTRIDER_STRUCT(Reminder, order)
const postrider::JobType<Reminder> remind{"remind", {.retry_delays = {10ms}, .timeout = 2s}};

asio::awaitable<void> send_reminder(const Reminder& reminder, postrider::Attempt& attempt) {
  // The timer stands for a call to another service, which loses one request.
  const bool is_lost = reminder.order == 9 && attempt.number() == 1;
  asio::steady_timer answer(co_await asio::this_coro::executor, is_lost ? 1h : 200ms);
  co_await answer.async_wait(asio::use_awaitable);
  if (reminder.order == 7 && attempt.number() == 1) throw std::runtime_error("the service is busy");
}

// [cancellation]
void spawn_job(asio::io_context& loop, asio::awaitable<void> work, const std::stop_token& stop,
               const postrider::Completion& done) {
  const auto strand = asio::make_strand(loop);
  const auto signal = std::make_shared<asio::cancellation_signal>();
  asio::co_spawn(strand, std::move(work), asio::bind_cancellation_slot(signal->slot(), done));
  auto cancel = [strand, signal] {  // The token is set on another thread.
    asio::post(strand, [signal] { signal->emit(asio::cancellation_type::terminal); });
  };
  done.keep(std::make_shared<std::stop_callback<decltype(cancel)>>(stop, cancel));
}
// [cancellation]

int count_completed(const postrider::Transaction& tx) {
  const auto page =
      postrider::list_jobs(tx, {.status = postrider::DeliveryStatus::completed, .limit = 100});
  return static_cast<int>(page.jobs.size());
}

int main() {
  const examples::TemporaryFolder folder;
  asio::io_context loop;
  auto keep_running = asio::make_work_guard(loop);
  postrider::App app(
      {.store = "sqlite:" + folder.file("app.db"), .settings = {{"worker.concurrency", "100"}}},
      "reminders");
  app.migrate();
  // [completion]
  app.job(remind, [&](const Reminder& reminder, postrider::Attempt& attempt,
                      const postrider::Completion& done) {
    spawn_job(loop, send_reminder(reminder, attempt), attempt.stop_token(), done);
  });
  // [completion]
  app.transact([](sqlite3* db) {
    for (int order = 1; order <= 100; ++order)
      postrider::enqueue(db, remind, {order});
  });

  const std::jthread background([&](const std::stop_token& stop) { app.run(stop); });
  while (app.transact(count_completed) < 100)
    loop.run_for(100ms);
  keep_running.reset();
  loop.run();  // It returns at once, because the timeout has cancelled the lost request.
  std::cout << "Sent 100 reminders." << std::endl;
}
