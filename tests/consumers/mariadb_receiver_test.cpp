#include <mariadb/mysql.h>

#include <atomic>

#include <postrider/store/inbox.hpp>

#include "backends/mariadb_database.hpp"
#include "consumers/receiver_suite.hpp"

namespace postrider::testing {
namespace {

class OnMariadb final : public ReceiverDatabase {
 public:
  OnMariadb() { column("CREATE TABLE effects (n SERIAL, payload TEXT)"); }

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
    return make_mariadb_inbox_operations(database_.options());
  }
  std::vector<std::string> column(const std::string& sql) override {
    return database_.open_session()->rows(sql);
  }
  void set_down(bool down) override {
    down_ = down;
    if (down) database_.end_sessions();
  }

 private:
  [[nodiscard]] std::shared_ptr<MYSQL> connect() const {
    if (down_) return nullptr;
    const std::shared_ptr<MariadbSession> session = database_.open_session();
    return {session, static_cast<MYSQL*>(session->handle())};
  }

  MariadbDatabase database_;
  std::atomic<bool> down_ = false;
};

}  // namespace

std::unique_ptr<ReceiverDatabase> make_receiver_database() {
  return lacks_mariadb() ? nullptr : std::make_unique<OnMariadb>();
}

}  // namespace postrider::testing
