// Fills the inbox and the saga barrier for record.py, which the command line cannot do.
//
//   record-inbox sqlite PATH | postgres URL | mariadb PORT DATABASE

#include <chrono>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <libpq-fe.h>
#include <mariadb/mysql.h>
#include <sqlite3.h>

#include <postrider/receiver.hpp>
#include <postrider/saga/participant.hpp>
#include <postrider/store/inbox.hpp>

#include "features/inbox/scripted_broker.hpp"

namespace postrider::testing {
namespace {

class Silent final : public Observer {
 public:
  void notice(const Notice& /*notice*/) override {}
};

template <class Handle>
Result<void> pass_barrier(Handle* connection, const std::string& step, CommandKind kind,
                          AnswerKind answer) {
  Event command;
  command.headers = {{saga_header::id, "01900000-0000-7000-8000-000000000001"},
                     {saga_header::command_id, "01900000-0000-7000-8000-000000000002"},
                     {saga_header::step, step},
                     {saga_header::round, "0"},
                     {saga_header::reply_type, "participant.reply"}};
  return answer_command({connection, {}}, command, kind, [&] { return SagaReply{answer, ""}; });
}

/// B1 becomes a dead letter with B2 behind it, and C1 waits for a retry. The rest is processed.
template <class Handle>
Result<void> handle(Handle* connection, const ReceivedEvent& event) {
  if (event.id == "B1") return Error{ErrorCode::not_found, Disposition::reject, "Add it.", "", ""};
  if (event.id == "C1") return Error{ErrorCode::unavailable, Disposition::retry, "Wait.", "", ""};
  const auto kind = event.id == "A3" ? CommandKind::undo : CommandKind::action;
  return pass_barrier(connection, "step_" + event.id.substr(1), kind,
                      event.id == "A2" ? AnswerKind::refused : AnswerKind::ok);
}

InboxStoreFactory stores_of(const std::vector<std::string>& words) {
  if (words.at(1) == "sqlite") {
    return sqlite_inbox_store(
        [=] {
          sqlite3* database = nullptr;
          sqlite3_open(words.at(2).c_str(), &database);
          sqlite3_busy_timeout(database, 10'000);
          return std::shared_ptr<sqlite3>(database, sqlite3_close_v2);
        },
        handle<sqlite3>);
  }
  if (words.at(1) == "postgres") {
    return postgres_inbox_store(
        [=] { return std::shared_ptr<PGconn>(PQconnectdb(words.at(2).c_str()), PQfinish); },
        handle<PGconn>);
  }
  return mariadb_inbox_store(
      [=] {
        std::shared_ptr<MYSQL> connection(mysql_init(nullptr), mysql_close);
        mysql_real_connect(connection.get(), "127.0.0.1", "tester", "", words.at(3).c_str(),
                           static_cast<unsigned>(std::stoul(words.at(2))), nullptr, 0);
        return connection;
      },
      handle<MYSQL>);
}

bool receive_all(InboxStoreFactory stores) {
  ScriptedBroker broker;
  for (const auto* const name : {"A1", "A2", "A3", "B1", "B2", "C1"})
    broker.send(message_named(name));
  ReceiverOptions options;
  options.consumer = "billing";
  options.source = "shop";
  options.versions = VersionPolicy::wait;
  options.retry_delays = {std::chrono::hours(1)};
  Silent observer;
  Receiver receiver(options, broker.consumer(), std::move(stores), observer);
  const std::jthread thread([&](const std::stop_token& stop) { (void)receiver.run(stop); });
  const auto deadline = Deadline::after(std::chrono::seconds(30));
  while (broker.acknowledged < broker.sent && !deadline.passed())
    std::this_thread::sleep_for(milliseconds(10));
  return receiver.counts().processed == 3;
}

}  // namespace
}  // namespace postrider::testing

int main(int count, char** arguments) {
  using namespace postrider::testing;
  return receive_all(stores_of({arguments, arguments + count})) ? 0 : 1;
}
