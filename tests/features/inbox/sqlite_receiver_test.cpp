#include "features/inbox/effect_log.hpp"
#include "features/inbox/receiver_suite.hpp"
#include "store/sql/databases.hpp"
#include "support/servers/loopback.hpp"

namespace postrider::testing {
namespace {

class OnSqlite final : public ReceiverDatabase {
 public:
  OnSqlite() { log_.create(); }

  InboxStoreFactory stores(Verdict verdict) override {
    return sqlite_inbox_store([this] { return log_.connect(); },
                              [verdict](sqlite3* database, const ReceivedEvent& event) {
                                const auto written = EffectLog::write(database, event);
                                return written ? verdict(event) : written;
                              });
  }
  std::unique_ptr<InboxOperations> operations() override {
    return std::make_unique<InboxOperations>(
        make_sqlite_database({log_.path(), {}, false})->writer());
  }
  std::vector<std::string> column(const std::string& sql) override { return log_.column(sql); }
  // A file has no server to stop.
  void set_down(bool down) override {
    column(down ? "ALTER TABLE inbox_receipts RENAME TO away"
                : "ALTER TABLE away RENAME TO inbox_receipts");
  }

 private:
  TemporaryFolder folder_{"receiver"};
  EffectLog log_{folder_.file("app.db")};
};

}  // namespace

std::unique_ptr<ReceiverDatabase> make_receiver_database(ReceiverDatabase::Server /*server*/) {
  return std::make_unique<OnSqlite>();
}

}  // namespace postrider::testing
