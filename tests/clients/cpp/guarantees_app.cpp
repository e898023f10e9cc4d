#include "clients/cpp/guarantees_app.hpp"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>

#include <postrider/app.hpp>

#include "clients/cpp/connections.hpp"
#include "store/sql/connection.hpp"

namespace actor {
namespace {

using postrider::App;
using postrider::JobOutcome;
using postrider::JobType;
using postrider::milliseconds;
using postrider::Transaction;

enum class Action { done, fail, stop };

Action ask_director(const std::string& item, const std::function<bool()>& should_stop) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<std::uint16_t>(std::stoi(variable("APP_DIRECTOR"))));
  pollfd director{::socket(AF_INET, SOCK_STREAM, 0), POLLIN, 0};
  const auto request = "GET /" + item + " HTTP/1.0\r\n\r\n";
  if (::connect(director.fd, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      ::write(director.fd, request.data(), request.size()) != std::ssize(request))
    std::_Exit(1);
  bool stops = false;
  while (!stops && ::poll(&director, 1, 50) != 1)
    stops = variable("APP_IGNORES_STOP").empty() && should_stop();
  std::array<char, 4096> buffer{};
  if (!stops) ::recv(director.fd, buffer.data(), buffer.size() - 1, MSG_WAITALL);
  ::close(director.fd);
  const std::string_view response(buffer.data());
  if (response.ends_with("crash")) ::kill(::getpid(), SIGKILL);
  if (stops) return Action::stop;
  if (response.ends_with("error")) throw std::runtime_error("the service is down");
  return response.ends_with("done") ? Action::done : Action::fail;
}

void insert_item(const Transaction& tx, const std::string& item) {
  static_cast<void>(
      tx.session()
          .run({"item", "INSERT INTO effects (item) VALUES (:item)", {{":item", item}}, {}})
          .value());
}

std::string item_of(const postrider::JsonText& payload) {
  return postrider::decode_payload<std::string>(payload.text).value();
}

/// A message's handler has no stop token. It learns of a timeout when its transaction is ended.
JobOutcome handle_message(const Transaction& tx, const postrider::JsonText& payload) {
  const auto action = ask_director(item_of(payload), [&] {
    return !tx.session().run({"poll", "SELECT 1", {}, {}}).ok();
  });
  if (action == Action::stop) throw std::runtime_error("the transaction has ended");
  if (action == Action::fail) return JobOutcome::fail("refused");
  insert_item(tx, item_of(payload));
  return JobOutcome::done();
}

postrider::StepOptions policy_of_cell() {
  postrider::StepOptions policy;
  if (const auto given = variable("APP_RETRY_DELAYS_MS"); !given.empty()) {
    const auto delays = postrider::decode_payload<std::vector<int>>(given).value();
    policy.retry_delays = std::vector<milliseconds>(delays.begin(), delays.end());
  }
  if (const auto given = variable("APP_TIMEOUT_MS"); !given.empty())
    policy.timeout = milliseconds(std::stoi(given));
  return policy;
}

void take_steps(postrider::SagaRun<>& saga, const std::string& key) {
  const auto ask = [](const postrider::StepAttempt& attempt, const std::string& item) {
    const auto action = ask_director(item, [&] { return attempt.stop.stop_requested(); });
    if (action == Action::stop) throw std::runtime_error("the step was asked to stop");
    if (action == Action::fail) throw postrider::Refused{"refused"};
  };
  saga.pivot();
  for (const auto& item : {key + "1", key + "2", key + "3"}) {
    static_cast<void>(saga.wait_any("wait " + item, {item}));
    saga.step(item, item, ask, nullptr, policy_of_cell());
    saga.transaction("effect " + item, item, insert_item);
  }
}

JobOutcome ask_for_job(const std::string& item, postrider::Attempt& attempt) {
  const auto action = ask_director(item, [&] { return attempt.stop_requested(); });
  if (action == Action::stop) return JobOutcome::cancelled();
  return action == Action::fail ? JobOutcome::fail("refused") : JobOutcome::done();
}

template <class Handler>
void add_job(App& app, const std::string& name, Handler handler) {
  if (variable("APP_COLUMN") != "subscriber") {
    app.job(JobType<postrider::JsonText>(name), handler);
    return;
  }
  const auto policy = policy_of_cell();
  postrider::JobOptions options{.timeout = policy.timeout};
  if (!variable("APP_RETRY_DELAYS_MS").empty()) {
    options.max_attempts = static_cast<int>(policy.retry_delays.size()) + 1;
    options.retry_delays = policy.retry_delays;
  }
  if (!variable("APP_ON_FAILED").empty()) options.on_failed = postrider::OnFailed::skip;
  app.on(JobType<postrider::JsonText>(name, options), handler, {.events = {name + ".*"}});
}

/// The handler of a job that returns nothing, and so cannot say that it has stopped early.
void return_at_stop(const postrider::JsonText& payload, postrider::Attempt& attempt, App& app) {
  if (ask_for_job(item_of(payload), attempt).kind == JobOutcome::Kind::done)
    app.transact([&](const Transaction& tx) { insert_item(tx, item_of(payload)); });
}

JobOutcome handle_job(const Transaction& tx, const postrider::JsonText& payload,
                      postrider::Attempt& attempt) {
  auto outcome = ask_for_job(item_of(payload), attempt);
  if (outcome.kind == JobOutcome::Kind::done) insert_item(tx, item_of(payload));
  return outcome;
}

/// A handler that hung inside a transaction would keep SQLite's only write lock.
auto handler_for_sqlite(App& app) {
  return [&app](const postrider::JsonText& payload, const postrider::Event& event,
                postrider::Attempt& attempt) {
    auto outcome = ask_for_job(item_of(payload), attempt);
    if (outcome.kind != JobOutcome::Kind::done) return outcome;
    try {
      app.transact([&](const Transaction& tx) {
        if (claim(tx, "suite", event)) insert_item(tx, item_of(payload));
      });
    } catch (const postrider::Exception& failure) {  // The app excuses only its own transactions.
      if (failure.code() != postrider::ErrorCode::busy) throw;
      return JobOutcome::snooze(milliseconds(100));
    }
    return outcome;
  };
}

void add_handler(App& app, const std::string& column, const std::string& name) {
  if (column == "route") return;
  if (column == "message") {
    app.message(name + ".item", handle_message);
  } else if (column == "saga") {
    app.saga(postrider::SagaType<std::string>(name), take_steps);
  } else if (!variable("APP_RETURNS_AT_STOP").empty()) {
    add_job(app, name, [&app](const postrider::JsonText& payload, postrider::Attempt& attempt) {
      return_at_stop(payload, attempt, app);
    });
  } else if (variable("APP_URL").starts_with("sqlite:")) {
    add_job(app, name, handler_for_sqlite(app));
  } else {
    add_job(app, name, handle_job);
  }
}

}  // namespace

void serve_guarantees() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGUSR1);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  App app(postrider::load_config(), "suite");
  std::istringstream names(variable("APP_HANDLERS"));
  for (std::string name; names >> name;)
    add_handler(app, variable("APP_COLUMN"), name);
  const std::jthread working([&](const std::stop_token& stop) { app.run(stop); });
  for (int number = 0; sigwait(&signals, &number) == 0 && number == SIGUSR1;) {
    std::ofstream("metrics.new") << app.metrics();
    std::filesystem::rename("metrics.new", "metrics");
  }
}

}  // namespace actor
