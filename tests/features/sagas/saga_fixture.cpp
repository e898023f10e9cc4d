#include "features/sagas/saga_fixture.hpp"

#include <postrider/saga/local_publisher.hpp>

#include "common/silent_observer.hpp"
#include "store/common/headers_codec.hpp"

namespace postrider::testing {
namespace {

std::string name_of(const Event& command) {
  return command.type + " " + command.headers.at(saga_header::step);
}

void append(std::string& list, const std::string& item) {
  list += list.empty() ? item : ", " + item;
}

}  // namespace

void SagaSuite::SetUp() {
  if (!database_.connect) {
    database_ = saga_database();
    if (!database_.connect) GTEST_SKIP() << "there is no server";
    // MariaDB commits by itself here, so the commit that follows may fail.
    static_cast<void>(within(*database_.connect(), [](Tx tx) {
      return tx.session().run({"create", "CREATE TABLE effects (n BIGINT, what TEXT)", {}, {}});
    }));
  }
  connection_ = database_.connect();
  for (const auto* statement :
       {"DELETE FROM effects", "DELETE FROM shop_outbox_deliveries",
        "DELETE FROM shop_outbox_events", "DELETE FROM shop_inbox_receipts",
        "DELETE FROM shop_saga_instances", "DELETE FROM shop_saga_keys",
        "DELETE FROM shop_saga_locks", "DELETE FROM shop_saga_definitions"}) {
    sql({"clear", statement, {}, {}});
  }
}

std::vector<SqlRow> SagaSuite::sql(const SqlCall& call) {
  return must(within(*connection_, [&](Tx tx) { return tx.session().run(call); })).rows;
}

void SagaSuite::deploy(const std::vector<SagaDefinition>& definitions) {
  sagas_ = Sagas(clock_);
  for (const auto& definition : definitions)
    must(sagas_.add(definition));
}

void SagaSuite::start(const Saga<Cart>& definition, const std::string& key) {
  deploy({definition});
  id_ = must(within(*connection_, [&](Tx tx) { return sagas_.start(tx, definition, Cart{key}); }));
}

Event SagaSuite::with_id(const NewEvent& event) {
  Event made;
  made.id = EventId(ids_.next());
  made.type = event.type;
  made.payload = event.payload;
  made.headers = event.headers;
  return made;
}

void SagaSuite::mark_commands_as_sent() {
  sql({"route",
       "UPDATE shop_outbox_events SET routed_at = :at "
       "WHERE routed_at IS NULL AND headers LIKE '%saga-kind%'",
       {{":at", Timestamp() + 24h}},
       {}});
}

Result<SagaResult> SagaSuite::handle(const Event& message) {
  if (message.type.ends_with(".timer")) mark_commands_as_sent();
  return within(*connection_, [&](Tx tx) { return sagas_.handle(tx, message); });
}

Event SagaSuite::reply_to(const std::string& step, const SagaReply& content) {
  return with_id(reply_event(must(reply_address(command(step).headers)), content));
}

void SagaSuite::succeed(std::string_view steps) {
  for (const char name : steps)
    EXPECT_EQ(reply({name}), SagaResult::applied) << name;
}

void SagaSuite::advance(milliseconds duration) {
  const auto end = clock_.wall() + duration;
  for (outbox(); !timers_.empty() && timers_.begin()->first <= end; outbox()) {
    const auto timer = timers_.extract(timers_.begin());
    clock_.advance(std::max(timer.key(), clock_.wall()) - clock_.wall());
    must(handle(timer.mapped()));
  }
  clock_.advance(end - clock_.wall());
}

PassReport SagaSuite::relay_pass(std::unique_ptr<Publisher> to,
                                 const std::vector<std::string>& types) {
  std::vector<RouteBinding> routes;
  auto& route = routes.emplace_back(RouteBinding{{}, std::move(to)}).route;
  route.name = "test";
  route.destination = "test:";
  route.events = types;
  route.order = Order::none;
  route.retry_delays = {1s};
  RelayOptions options;
  options.store_timeout = 60s;
  examples::SilentObserver observer;
  const auto random = system_random();
  return must(Relay(database_.relay_store(), std::move(routes), options, clock_, *random, observer)
                  .run_once());
}

PassReport SagaSuite::relay_pass() {
  const auto connection = database_.connect();
  const auto orchestrate = [&](const Event& message, Deadline) {
    const auto handled = within(*connection, [&](Tx tx) { return sagas_.handle(tx, message); });
    return handled ? Result<void>() : handled.error();
  };
  return relay_pass(make_local_publisher(orchestrate), {"*"});
}

Result<SagaDetail> SagaSuite::intervene(SagaAction what, const std::string& step) {
  auto result = within(*database_.own_connection(), [&](Tx tx) {
    return operations_.intervene(tx, id_, {what, step, "Zoë", "checked"});
  });
  advance(0s);
  return result;
}

Result<void> SagaSuite::participate(Tx tx, const Event& command, const SagaReply& content) {
  const auto kind = command.type == "do"     ? CommandKind::action
                    : command.type == "undo" ? CommandKind::undo
                                             : CommandKind::question;
  return answer_command(tx, command, kind, [&]() -> Result<SagaReply> {
    const auto noted = note_effect(tx, name_of(command));
    if (!noted) return noted.error();
    return content;
  });
}

Result<void> SagaSuite::note_effect(Tx tx, const std::string& what) {
  const auto noted = tx.session().run(
      {"effect", "INSERT INTO effects SELECT count(*), :what FROM effects", {{":what", what}}, {}});
  return noted ? Result<void>() : noted.error();
}

std::string SagaSuite::served(const Event& command, const SagaReply& content) {
  must(within(*connection_, [&](Tx tx) { return participate(tx, command, content); }));
  const auto& headers = outbox().back().headers;
  const auto code = saga_header_of(headers, saga_header::code);
  return headers.at(saga_header::answer) + (code.empty() ? "" : " " + code);
}

const std::vector<Event>& SagaSuite::outbox() {
  using enum SqlType;
  for (const auto& row : sql({"outbox",
                              "SELECT seq, type, payload, headers, available_at FROM "
                              "shop_outbox_events WHERE seq > :after ORDER BY seq",
                              {{":after", last_seq_}},
                              {integer, text, text, text, time}})) {
    last_seq_ = std::get<std::int64_t>(row[0]);
    auto& read = outbox_.emplace_back(with_id({}));
    read.type = std::get<std::string>(row[1]);
    read.payload = std::get<std::string>(row[2]);
    read.headers = must(store::decode_headers(std::get<std::string>(row[3])));
    const auto* const due = std::get_if<Timestamp>(&row[4]);
    if (read.type.ends_with(".timer")) timers_.emplace(due != nullptr ? *due : clock_.wall(), read);
  }
  return outbox_;
}

std::vector<Event> SagaSuite::events(const std::string& type) {
  auto found = outbox();
  std::erase_if(found, [&](const Event& each) { return each.type != type; });
  return found;
}

Event SagaSuite::command(const std::string& step) {
  outbox();
  for (auto each = outbox_.rbegin(); each != outbox_.rend(); ++each) {
    if (each->headers.at(saga_header::id) == id_ &&
        saga_header_of(each->headers, saga_header::step) == step)
      return *each;
  }
  throw std::runtime_error("no command of step " + step + " among: " + sent());
}

std::string SagaSuite::sent() {
  std::string commands;
  for (const auto& each : outbox()) {
    if (each.headers.at(saga_header::id) == id_ && each.headers.contains(saga_header::step))
      append(commands, name_of(each));
  }
  return commands;
}

std::string SagaSuite::effects() {
  std::string noted;
  for (const auto& row :
       sql({"effects", "SELECT what FROM effects ORDER BY n", {}, {SqlType::text}}))
    append(noted, std::get<std::string>(row[0]));
  return noted;
}

SagaDetail SagaSuite::show() {
  return must(within(*connection_, [&](Tx tx) { return operations_.show(tx, id_); }));
}

std::vector<SagaInstance> SagaSuite::list(const SagaFilter& filter) {
  return must(within(*connection_, [&](Tx tx) { return operations_.list(tx, filter); }));
}

}  // namespace postrider::testing
