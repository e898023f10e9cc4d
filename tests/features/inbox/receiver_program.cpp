// RECEIVER_DATABASE is the path of an `EffectLog`, "postgres PORT NAME" or "mariadb PORT NAME". At
// the event whose payload is RECEIVER_VICTIM the process kills itself where RECEIVER_DIES says:
// before_effect, before_commit or before_ack.
#include "features/inbox/receiver_program.hpp"

#include <csignal>
#include <cstdlib>
#include <iostream>
#include <sstream>
#include <string>
#include <utility>

#ifdef WITH_DATABASE_SERVERS
#include <libpq-fe.h>
#include <mysql.h>
#endif

#include <postrider/receiver.hpp>

#include "features/inbox/effect_log.hpp"
#include "support/servers/mariadb_server.hpp"

namespace postrider::testing {
namespace {

std::string variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe)
  return value != nullptr ? value : "";
}

class MortalInbox final : public InboxStore {
 public:
  explicit MortalInbox(std::unique_ptr<InboxStore> inner) : inner_(std::move(inner)) {}

  Result<void> begin() override {
    has_victim_ = false;
    return inner_->begin();
  }
  Result<void> handle(const ReceivedEvent& event) override {
    has_victim_ = event.payload == variable("RECEIVER_VICTIM");
    pass("before_effect");
    return inner_->handle(event);
  }
  Result<void> commit() override {
    pass("before_commit");
    auto committed = inner_->commit();
    if (committed) pass("before_ack");
    return committed;
  }

  void roll_back() noexcept override { inner_->roll_back(); }
  Result<InboxResult> claim(const InboxMessage& id) override { return inner_->claim(id); }
  Result<InboxLine> line(const InboxMessage& id, const InboxPlace& place, bool halt) override {
    return inner_->line(id, place, halt);
  }
  Result<std::vector<InboxEntry>> due(std::string_view consumer, std::string_view source, bool halt,
                                      std::size_t limit) override {
    return inner_->due(consumer, source, halt, limit);
  }
  Result<void> insert(const InboxMessage& id, std::string_view type, const InboxPlace& place,
                      const IncomingMessage& message, const InboxVerdict& verdict) override {
    return inner_->insert(id, type, place, message, verdict);
  }
  Result<std::optional<StoredMessage>> take(std::int64_t id) override { return inner_->take(id); }
  Result<std::optional<InboxEntry>> lock(std::int64_t id) override { return inner_->lock(id); }
  Result<void> update(std::int64_t id, int attempts, const InboxVerdict& verdict) override {
    return inner_->update(id, attempts, verdict);
  }
  Result<void> remove(std::int64_t id) override { return inner_->remove(id); }
  Result<void> wake(std::int64_t id) override { return inner_->wake(id); }
  Result<std::optional<std::int64_t>> version(const InboxMessage& id,
                                              const InboxPlace& place) override {
    return inner_->version(id, place);
  }
  Result<void> advance_version(const InboxMessage& id, const InboxPlace& place) override {
    return inner_->advance_version(id, place);
  }

 private:
  void pass(std::string_view point) const {
    if (!has_victim_ || point != variable("RECEIVER_DIES")) return;
    std::cout << "killed" << std::endl;
    (void)std::raise(SIGKILL);
  }

  std::unique_ptr<InboxStore> inner_;
  bool has_victim_ = false;
};

#ifdef WITH_DATABASE_SERVERS
// An effect that could not be written is missing, which the suite sees.
InboxStoreFactory postgres_stores(unsigned port, const std::string& name) {
  const auto url = "postgresql://postgres@127.0.0.1:" + std::to_string(port) + "/" + name;
  return postgres_inbox_store(
      [url] { return std::shared_ptr<PGconn>(PQconnectdb(url.c_str()), PQfinish); },
      [](PGconn* connection, const ReceivedEvent& event) {
        PQclear(PQexec(connection, EffectLog::insert_of(event).c_str()));
        return Result<void>();
      });
}

InboxStoreFactory mariadb_stores(unsigned port, const std::string& name) {
  const auto connect = [=] {
    const std::shared_ptr<MYSQL> handle(mysql_init(nullptr), mysql_close);
    mysql_options(handle.get(), MYSQL_SET_CHARSET_NAME, "utf8mb4");
    const auto* connected = mysql_real_connect(handle.get(), "127.0.0.1", Mariadb::admin, "",
                                               name.c_str(), port, nullptr, 0);
    return connected != nullptr ? handle : nullptr;
  };
  return mariadb_inbox_store(connect, [](MYSQL* connection, const ReceivedEvent& event) {
    mysql_query(connection, EffectLog::insert_of(event).c_str());
    return Result<void>();
  });
}
#endif

InboxStoreFactory stores_at(const std::string& address) {
#ifdef WITH_DATABASE_SERVERS
  std::string kind;
  unsigned port = 0;
  std::string name;
  std::istringstream(address) >> kind >> port >> name;
  if (kind == "postgres") return postgres_stores(port, name);
  if (kind == "mariadb") return mariadb_stores(port, name);
#endif
  return sqlite_inbox_store([address] { return EffectLog(address).connect(); }, EffectLog::write);
}

Result<std::unique_ptr<InboxStore>> open_mortal_inbox() {
  auto store = stores_at(variable("RECEIVER_DATABASE"))();
  if (!store) return store;
  return {std::make_unique<MortalInbox>(std::move(store).value())};
}

class Printer final : public Observer {
  void notice(const Notice& notice) override {
    std::cout << to_string(notice.kind) << ' ' << notice.code << ' ' << notice.detail << std::endl;
  }
};

}  // namespace

int run_receiver_program(std::unique_ptr<Consumer> consumer) {
  ReceiverOptions options;
  options.consumer = "test";
  options.source = "suite";
  options.prefetch = 8;
  options.retry_delays = {milliseconds(10)};
  options.poll_interval = milliseconds(50);
  options.broker_timeout = milliseconds(60'000);
  Printer printer;
  Receiver receiver(options, std::move(consumer), open_mortal_inbox, printer);
  std::cout << "started" << std::endl;
  return receiver.run({}) ? 0 : 1;
}

}  // namespace postrider::testing
