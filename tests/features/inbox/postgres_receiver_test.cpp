#include <libpq-fe.h>

#include <gmock/gmock.h>

#include <postrider/libpq.hpp>
#include <postrider/store/inbox.hpp>

#include "features/inbox/receiver_suite.hpp"
#include "features/inbox/running_receiver.hpp"
#include "features/inbox/scripted_broker.hpp"
#include "store/sql/databases.hpp"
#include "stores/postgres_database.hpp"

namespace postrider::testing {
namespace {

class OnPostgres final : public ReceiverDatabase {
 public:
  explicit OnPostgres(Server server)
      : own_server_(server == Server::own ? std::make_unique<PostgresServer>() : nullptr) {
    column("CREATE TABLE effects (n serial, payload text)");
  }

  InboxStoreFactory stores(Verdict verdict) override {
    return postgres_inbox_store(
        [url = database_.conninfo()] {
          return std::shared_ptr<PGconn>(PQconnectdb(url.c_str()), PQfinish);
        },
        [verdict](PGconn* connection, const ReceivedEvent& event) {
          const auto insert = "INSERT INTO effects (payload) VALUES ('" + event.payload + "')";
          PQclear(PQexec(connection, insert.c_str()));
          return verdict(event);
        });
  }
  std::unique_ptr<InboxOperations> operations() override {
    return std::make_unique<InboxOperations>(make_postgres_database(database_.options())->writer());
  }
  std::vector<std::string> column(const std::string& sql) override {
    return database_.open_session()->rows(sql);
  }
  void set_down(bool down) override { down ? own_server_->stop_immediate() : own_server_->start(); }

 private:
  std::unique_ptr<PostgresServer> own_server_;
  PostgresDatabase database_{{}, own_server_.get()};
};

// [billing]
Result<void> write_invoice(PGconn* database, const ReceivedEvent& event) {
  const char* const payload = event.payload.c_str();
  const std::shared_ptr<PGresult> result(PQexecParams(database, "INSERT INTO invoices VALUES ($1)",
                                                      1, nullptr, &payload, nullptr, nullptr, 0),
                                         PQclear);
  if (PQresultStatus(result.get()) == PGRES_COMMAND_OK) return {};
  const char* const state = PQresultErrorField(result.get(), PG_DIAG_SQLSTATE);
  return postgres_error(state != nullptr ? state : "", "", "", "the invoice");
}

Result<void> run_billing(const std::string& url, std::unique_ptr<Consumer> consumer, Observer& log,
                         const std::stop_token& stop) {
  ReceiverOptions options;
  options.consumer = "billing";
  options.source = "shop";
  options.concurrency = 4;
  const auto connect = [url] {
    return std::shared_ptr<PGconn>(PQconnectdb(url.c_str()), PQfinish);
  };
  Receiver receiver(options, std::move(consumer), postgres_inbox_store(connect, write_invoice),
                    log);
  return receiver.run(stop);
}
// [billing]

TEST(ConsumingPage, Its_receiver_writes_invoices_and_sets_aside_what_the_database_refuses) {
  POSTRIDER_NEEDS_POSTGRES();
  const PostgresDatabase database;
  const auto session = database.open_session();
  session->run("CREATE TABLE invoices (body text CHECK (body <> 'B1'))");
  ScriptedBroker broker;
  NoticeLog log;
  for (const auto* name : {"A1", "A1", "B1"})
    broker.send(message_named(name));

  const std::jthread billing([&](const std::stop_token& stop) {
    EXPECT_TRUE(run_billing(database.conninfo(), broker.consumer(), log, stop).ok());
  });

  ASSERT_TRUE(comes_true([&] { return broker.acknowledged == 3; }));
  EXPECT_THAT(session->rows("SELECT body FROM invoices"), ::testing::ElementsAre("A1"));
  EXPECT_EQ(session->run("SELECT failure_code FROM inbox_messages"), "invalid_argument");
}

}  // namespace

std::unique_ptr<ReceiverDatabase> make_receiver_database(ReceiverDatabase::Server server) {
  return lacks_postgres() ? nullptr : std::make_unique<OnPostgres>(server);
}

}  // namespace postrider::testing
