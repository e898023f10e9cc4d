// A service whose app is a global. protections_test.py runs it, and sends a command on each line.
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cstdlib>
#include <iostream>
#include <stdexcept>
#include <thread>
#include <vector>

#include <postrider/app.hpp>

#include "application/state.hpp"
#include "store/sql/connection.hpp"

namespace {

using namespace postrider;
using namespace std::chrono_literals;

struct Query {
  std::string sql;
};
POSTRIDER_STRUCT(Query, sql)

/// A step is a statement, or "hold", which blocks the first handler that reaches it.
struct Script {
  std::vector<std::string> steps;
};
POSTRIDER_STRUCT(Script, steps)

const JobType<> nap{"nap"};
const SagaType<int> hoard{"hoard"};

void say(const std::string& line) {
  std::cerr << line + "\n";
}

std::string value_of(const Transaction& tx, const std::string& sql) {
  const auto answer = tx.session().run({"query", sql, {}, {SqlType::text}}).value();
  return answer.rows.empty() ? "" : std::get<std::string>(answer.rows.at(0).at(0));
}

AppOptions options() {
  auto all = load_config();
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread exists yet.
  if (const char* limit = std::getenv("MAX_TRANSACTIONS")) all.max_transactions = std::stoul(limit);
  return all;
}

struct Service {
  ~Service() {
    background = {};
    if (writes_at_exit)
      app.transact([](const Transaction& tx) {
        enqueue(tx, JobType<>("farewell"));
        set_schedule(tx, "nightly", {"@daily", "Europe/Berlin"}, nap);
      });
  }

  App app{options(), "shop"};
  bool writes_at_exit = false;
  std::atomic<bool> may_go_on = false;
  std::atomic<bool> has_held = false;
  std::jthread background;
} service;

void add_handlers(App& app) {
  app.job(nap, [] {
    say("napping");
    std::this_thread::sleep_for(500ms);
  });
  app.job(JobType<>("hang"), [] { std::this_thread::sleep_for(1h); });
  app.job(JobType<Query>("query"), [](const Transaction& tx, const Query& query) {
    say("querying");
    say("got " + value_of(tx, query.sql));
  });
  app.job(JobType<>("obey"), [](const std::stop_token& stop) {
    say("obeying");
    while (!stop.stop_requested())
      std::this_thread::sleep_for(10ms);
    throw std::runtime_error("stopped");
  });
  app.job(JobType<>("hold"), [](const Transaction&) { service.may_go_on.wait(false); });
  app.saga(hoard, [](SagaRun<>& saga, int) {
    saga.transaction("hoard", [](const Transaction&) {
      say("hoarding");
      service.may_go_on.wait(false);
    });
  });
  app.message("order.placed", [](const Transaction&, const Event&) {});
  app.message("script", [](const Transaction& tx, const Script& script) {
    for (const auto& step : script.steps) {
      if (step != "hold") {
        value_of(tx, step);
      } else if (!service.has_held.exchange(true)) {
        say("holding");
        service.may_go_on.wait(false);
      }
    }
  });
}

void obey(App& app, const std::string& command) {
  if (command == "run") {
    service.background = std::jthread([&app](const std::stop_token& stop) { app.run(stop); });
  } else if (command == "migrate") {
    app.migrate();
  } else if (command == "health") {
    say(app.health().live ? "live" : "not live");
  } else if (command == "shorten the default timeout") {  // No setting can do that.
    auto& session = app_parts::State::of(app).session;
    auto loaded = session.loaded();
    loaded.settings.receive.timeout = 100ms;
    session.use(std::move(loaded), session.path());
  } else if (command == "report") {
    say(app.metrics() + "problem: " + app.health().problem + ".");
  } else if (command == "hoard") {
    app.transact([](const Transaction& tx) { start_saga(tx, hoard, "1", 1); });
  } else if (command == "go on") {
    service.may_go_on = true;
    service.may_go_on.notify_all();
  } else if (command == "nap") {
    service.writes_at_exit = true;
    app.transact([](const Transaction& tx) {
      enqueue(tx, nap);
      set_schedule(tx, "nightly", {"@daily", "Asia/Tokyo"}, nap);
    });
  } else {
    say("got " + app.transact([&](const Transaction& tx) { return value_of(tx, command); }));
  }
}

App& the_app() {
  return service.app;
}

}  // namespace

int main() {
  App& app = the_app();
  add_handlers(app);
  for (std::string command; std::getline(std::cin, command);) {
    if (!command.starts_with("fork ")) {
      obey(app, command);
    } else if (::fork() == 0) {
      obey(app, command.substr(5));
      return 0;
    } else if (int status = 0; ::wait(&status) < 0 || status != 0) {
      return 1;
    }
  }
}
