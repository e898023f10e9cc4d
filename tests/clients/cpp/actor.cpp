// The C++ client behind the requests and handlers of the shared suites.

#include <csignal>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <thread>

#include <nlohmann/json.hpp>

#include <postrider/app/pqxx.hpp>

#include "clients/cpp/guarantees_app.hpp"
#include "clients/cpp/requests.hpp"
#include "store/sql/connection.hpp"

namespace actor {
namespace {

using namespace postrider;
using namespace std::chrono_literals;
using nlohmann::json;

struct EffectDone {
  std::string name;
};
POSTRIDER_EVENT(EffectDone, "effect.done", name)

struct Order {
  std::string name;
  std::optional<std::string> then;
};
POSTRIDER_STRUCT(Order, name, then)

SagaReply take_effect(const Transaction& tx, const Order& order) {
  auto& sql = tx.session();
  static_cast<void>(*sql.run(
      {"effect", "INSERT INTO effects (name) VALUES (:name)", {{":name", order.name}}, {}}));
  add(tx, EffectDone{order.name});
  if (order.then == "enqueue") enqueue(tx, JobType<Order>("follow_up", {.queue = "later"}), order);
  if (order.then == "refuse") return {AnswerKind::refused, "sold\nout"};
  if (order.then == "throw") throw std::runtime_error("thrown on purpose");
  if (order.then == "swallow")
    static_cast<void>(sql.run(
        {"end", sql.sql_dialect() == SqlDialect::postgres ? "SELECT 1 / 0" : "ROLLBACK", {}, {}}));
  return {AnswerKind::ok, "", json{{"did", order.name}}.dump()};
}

struct Script {
  std::string name;
  std::vector<std::string> steps;
};
POSTRIDER_STRUCT(Script, name, steps)

/// transactions_test.py lists the steps.
void run_script(App& app, const Transaction& tx, const Script& script, int attempt) {
  take_effect(tx, {script.name, {}});
  for (const std::string_view step : script.steps) {
    if (step == "once retry") {
      if (attempt == 1) throw RetryableError("later", 1ms);
    } else if (step == "retry") {
      throw RetryableError("again");
    } else if (step == "pool") {
      // On SQLite, the handler has the only write lock.
      if (tx.session().sql_dialect() != SqlDialect::sqlite) app.transact([](const Transaction&) {});
    } else if (step.starts_with("write ")) {
      take_effect(tx, {script.name + std::string(step.substr(6)), {}});
    } else if (!tx.session().run({step, step.substr(step.starts_with("sql ") ? 4 : 0), {}, {}})) {
      throw std::runtime_error("the statement failed");
    }
  }
}

JobOutcome value(const JsonText& given, Attempt& attempt) {
  const auto payload = json::parse(given.text);
  if (payload.contains("log"))
    std::ofstream(payload.value("log", ""), std::ios::app) << payload.value("name", "") << '\n';
  while (payload.contains("gate") && !std::filesystem::exists(payload.value("gate", ""))) {
    if (attempt.stop_requested()) return JobOutcome::cancelled();
    std::this_thread::sleep_for(10ms);
  }
  if (attempt.number() < payload.value("fail_until", 0)) throw RetryableError("later");
  if (payload.contains("fail")) return JobOutcome::fail("refused");
  if (payload.contains("own_id"))
    return JobOutcome::done_with(json(attempt.delivery_id().value().to_string()).dump());
  if (payload.contains("not_json")) return JobOutcome::done_with("{");
  if (payload.contains("size"))
    return JobOutcome::done_with(json(std::string(payload.value("size", 0U), 'x')).dump());
  return payload.contains("result") ? JobOutcome::done_with(payload["result"].dump())
                                    : JobOutcome::done();
}

void transact(App& app, bool on_pqxx, const std::function<void(const Transaction&)>& work) {
  if (!on_pqxx) return app.transact([&](const Transaction& tx) { work(tx); });
  app.transact([&](pqxx::work& tx) { work(tx); });
}

void add_jobs(App& app, bool on_pqxx) {
  app.job(JobType<Order>("effect"), [&app, on_pqxx](const Order& order, const Event& event,
                                                    Attempt& attempt) {
    try {
      transact(app, on_pqxx, [&](const Transaction& tx) {
        if (claim(tx, "effect", event)) take_effect(tx, order);
      });
    } catch (const std::exception& failure) {
      std::cerr << failure.what() << '\n';
      return JobOutcome::retry(job_code::handler_error);
    }
    return order.then == "again" && attempt.number() == 1 ? JobOutcome::retry_in(10ms, "lost")
                                                          : JobOutcome::done();
  });
  const JobType<Script> scripted("script");
  if (on_pqxx) {
    app.job(scripted, [&app](pqxx::work& tx, const Script& script, Attempt& attempt) {
      run_script(app, tx, script, attempt.number());
    });
  } else {
    app.job(scripted, [&app](const Transaction& tx, const Script& script, Attempt& attempt) {
      run_script(app, tx, script, attempt.number());
    });
  }
  using enum CommandKind;
  for (const auto& each :
       {std::pair("action", action), std::pair("undo", undo), std::pair("question", question)}) {
    app.job(JobType<Order>(each.first), [&app, on_pqxx, each](const Order& order,
                                                              const Event& command) {
      transact(app, on_pqxx, [&](const Transaction& tx) {
        answer_command(tx, command, each.second, [&] { return take_effect(tx, order); }).value();
      });
    });
  }
  const JobType<JsonText> valued("app.tasks:value");
  app.job(valued, value);
  if (const auto cron = variable("ACTOR_CRON"); !cron.empty()) {
    const JobType<JsonText> tick("tick", {.queue = "ticks"});
    app.job(tick, value).schedule(tick, {cron, "Europe/Berlin"}, {R"({"result":"tick"})"});
    app.job(JobType<JsonText>("mail", {.queue = "mail"}), value);
  }
}

AppOptions app_options(const std::string& mode) {
  auto options = load_config();
  options.store = variable("ACTOR_STORE");
  options.relay = !variable("ACTOR_RELAY").empty();
  options.settings = {{"schema", variable("ACTOR_SCHEMA")},
                      {"prefix", variable("ACTOR_PREFIX")},
                      {"receive.from", variable("ACTOR_BROKER")},
                      {"receive.from_queue", variable("ACTOR_QUEUE")},
                      {"receive.consumer", mode == "receive" ? "billing" : ""}};
  std::erase_if(options.settings, [](const auto& setting) { return setting.second.empty(); });
  if (const auto size = variable("ACTOR_POOL_SIZE"); !size.empty())
    options.max_transactions = std::stoul(size);
  return options;
}

auto run_test_kit(milliseconds advance) {
  App app(app_options("work"));
  add_jobs(app, false);
  return postrider::testing::run_jobs(app, {.advance = advance, .throw_failures = false});
}

/// Call it before any thread starts.
sigset_t block_sigterm() {
  sigset_t ending;
  sigemptyset(&ending);
  sigaddset(&ending, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &ending, nullptr);
  return ending;
}

void run_until(App& app, const sigset_t& ending) {
  const std::jthread working([&](const std::stop_token& stop) { app.run(stop); });
  int number = 0;
  sigwait(&ending, &number);
}

void serve_handlers(const std::string& mode, const std::string& driver) {
  const auto ending = block_sigterm();
  App app(app_options(mode));
  if (mode == "receive") {
    app.message("*", [](const Transaction& tx, const Order& order) { take_effect(tx, order); });
    const auto run = [&app](const Transaction& tx, const Script& script) {
      run_script(app, tx, script, 1);
    };
    if (driver == "pqxx") {
      app.message("typed", [run](pqxx::work& tx, const Script& script) { run(tx, script); });
    } else {
      app.message("typed", run);
    }
  } else {
    add_jobs(app, driver == "pqxx");
  }
  run_until(app, ending);
}

struct OrderPlaced {
  std::string name;
};
POSTRIDER_EVENT(OrderPlaced, "order.placed", name)

void add_text(const Transaction& tx, const std::string& type, const std::string& text) {
  NewEvent event;
  event.type = type;
  event.payload = json(text).dump();
  add(tx, std::move(event));
}

void audit(const Transaction& tx, const Event& event, Attempt& attempt) {
  if (event.type == "order.placed" && attempt.number() == 1) throw RetryableError("later");
  add_text(tx, "noted",
           event.type + " " + (event.aggregate ? event.aggregate->id : "") + " " +
               (event.headers.contains("by") ? event.headers.at("by") : ""));
}

/// The application of subscribers_test.py, which describes it.
void serve_subscribers(const std::string& mode) {
  const auto ending = block_sigterm();
  const bool is_next = !variable("APP_NEXT").empty();
  auto options = load_config();
  if (!variable("APP_DISCARD").empty()) options.unrouted = Unrouted::discard;
  App app(std::move(options));
  app.on<OrderPlaced>("invoice", [](const Transaction& tx, const OrderPlaced& order) {
    add_text(tx, "invoice.written", order.name);
  });
  app.on(
      JobType<JsonText>(is_next ? "journal" : "audit", {.queue = "audits", .retry_delays = {50ms}}),
      audit,
      {.events = {"order.*", "invoice.written"},
       .renamed_from = is_next ? "audit" : "",
       .from_beginning = true});
  if (is_next) {
    app.retire("mail");
  } else {
    app.on(JobType<Order>("mail", {.max_attempts = 1}),
           [](const Order&) { return JobOutcome::retry("down"); },
           {.events = {"order.placed"}, .ordered = false});
  }
  const auto nothing = [](const JsonText&) {};
  app.on(JobType<JsonText>("Cart:sum", {.unique_key = "{header:by}/{aggregate_id}"}), nothing,
         {.events = {"cart.changed"}});
  app.job(JobType<JsonText>("order.export"), nothing);
  if (const auto ledger = variable("APP_LEDGER"); !ledger.empty()) {
    const auto book = [ledger](const Transaction&, const Event& event, Attempt&) {
      if (event.type == "account.opened" && ledger == "down") throw RetryableError("down");
    };
    app.on(JobType<JsonText>("ledger", {.max_attempts = 1}), book,
           {.events = {"account.*"}, .on_failed = OnFailed::halt});
  }
  if (mode == "run_jobs") {
    postrider::testing::run_jobs(app, {.advance = 1min, .throw_failures = false});
  } else if (mode == "subscribe") {
    app.subscribe();
  } else {
    run_until(app, ending);
  }
}

}  // namespace
}  // namespace actor

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv, argv + argc);
  if (words.at(1) == "requests") {
    actor::serve_requests(*actor::connect(words.at(2)), actor::run_test_kit);
  } else if (words.at(1) == "subscribers") {
    actor::serve_subscribers(words.at(2));
  } else if (words.at(1) == "guarantees") {
    actor::serve_guarantees();
  } else {
    actor::serve_handlers(words.at(1), words.at(2));
  }
}
