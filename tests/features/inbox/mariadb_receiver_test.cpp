#include <mysql.h>

#include <stdexcept>

#include <postrider/store/inbox.hpp>

#include "features/inbox/receiver_suite.hpp"
#include "store/sql/databases.hpp"
#include "stores/mariadb_database.hpp"

namespace postrider::testing {
namespace {

class OnMariadb final : public ReceiverDatabase {
 public:
  explicit OnMariadb(Server server)
      : own_server_(server == Server::own ? std::make_unique<MariadbServer>() : nullptr) {
    column("CREATE TABLE effects (n SERIAL, payload TEXT)");
  }

  InboxStoreFactory stores(Verdict verdict) override {
    return mariadb_inbox_store([this] { return connect(); },
                               [verdict](MYSQL* connection, const ReceivedEvent& event) {
                                 const auto insert = "INSERT INTO effects (payload) VALUES ('" +
                                                     event.payload + "')";
                                 mysql_query(connection, insert.c_str());
                                 return verdict(event);
                               });
  }
  std::unique_ptr<InboxOperations> operations() override {
    return std::make_unique<InboxOperations>(make_mariadb_database(database_.options())->writer());
  }
  std::vector<std::string> column(const std::string& sql) override {
    return database_.open_session()->rows(sql);
  }
  void set_down(bool down) override { down ? own_server_->kill() : own_server_->start(); }

 private:
  [[nodiscard]] std::shared_ptr<MYSQL> connect() const {
    try {
      const std::shared_ptr<MariadbSession> session = database_.open_session();
      // Many applications choose a collation that is not the default of its character set.
      session->run("SET NAMES utf8mb4 COLLATE utf8mb4_unicode_ci");
      return {session, static_cast<MYSQL*>(session->handle())};
    } catch (const std::runtime_error&) {
      return nullptr;
    }
  }

  std::unique_ptr<MariadbServer> own_server_;
  MariadbDatabase database_{{}, own_server_.get()};
};

}  // namespace

std::unique_ptr<ReceiverDatabase> make_receiver_database(ReceiverDatabase::Server server) {
  return lacks_mariadb() ? nullptr : std::make_unique<OnMariadb>(server);
}

}  // namespace postrider::testing
