// What drogon_test.py tries beyond the example: mistakes of applications, and the other databases.
//
//   drogon-checks write postgres|mariadb|sqlite CONNECTION   prints what came of each transaction
//   drogon-checks handle [first-read-only]                   runs the jobs "script" until SIGTERM

#include <atomic>
#include <cstdint>
#include <iostream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/drogon.hpp>

namespace {

using drogon::orm::DbClient;
using drogon::orm::DbClientPtr;

struct Script {
  std::vector<std::string> steps;
};
POSTRIDER_STRUCT(Script, steps)

const postrider::JobType<Script> script{"script"};
const postrider::JobType<> follow_up{"follow_up", {.queue = "unserved"}};

void write_both(const postrider::Transaction& out, const std::string& aggregate) {
  postrider::NewEvent event;
  event.type = "order.placed";
  event.payload = R"({"text":"'?\\ é"})";
  postrider::add(out, event, {.aggregate = {"order", aggregate}});
  postrider::enqueue(out, follow_up);
}

drogon::Task<> write_in(std::shared_ptr<drogon::orm::Transaction> tx, std::string mistake) {
  co_await tx->execSqlCoro("INSERT INTO effects VALUES ('" + mistake + "')");
  const std::string aggregate = mistake == "caught_write" ? "\n" : "1";
  try {
    co_await postrider::co_write(tx, [&](const auto& out) { write_both(out, aggregate); });
    if (mistake == "caught_statement") co_await tx->execSqlCoro("SELECT * FROM missing");
  } catch (const std::exception&) {
    std::cout << "caught\n";
  }
  if (mistake == "thrown") throw std::runtime_error("thrown");
}

drogon::Task<> write_each(DbClientPtr db) {
  const std::vector<std::string> mistakes{"caught_write", "caught_statement", "thrown", "none"};
  std::shared_ptr<drogon::orm::Transaction> kept;  // Drogon's own commit would wait for this copy.
  for (const auto& mistake : mistakes) {
    try {
      co_await postrider::co_transact(db, [&](auto tx) {
        if (mistake == "none") kept = tx;
        return write_in(tx, mistake);
      });
      std::cout << mistake << ": committed\n";
    } catch (const std::exception&) {
      std::cout << mistake << ": failed\n";
    }
  }
  co_await db->execSqlCoro("SELECT 1");  // The connection is free again.
}

void run_step(postrider::DrogonTransaction& tx, const std::string& step) {
  if (step == "write") return write_both(tx, "1");
  if (step == "typed") {
    tx->execSqlSync(
        "INSERT INTO effects VALUES (concat_ws(' ', $1::bigint, $2::text, $3::bytea, $4::int))",
        std::int64_t{-7}, "é", std::vector<char>{'\0', 'a'}, nullptr);
    return;
  }
  if (step == "keyed") {
    const auto first = postrider::enqueue(tx, follow_up, {.unique_key = "k"});
    if (postrider::enqueue(tx, follow_up, {.unique_key = "k"}).id == first.id) return;
    throw std::runtime_error("the unique key was not found");
  }
  try {
    tx->execSqlSync(step);
  } catch (const std::exception&) {
    if (!step.ends_with("-- ignored")) throw;
  }
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv, argv + argc);
  trantor::Logger::setOutputFunction(
      [](const char* line, auto size) { std::cerr << std::string_view(line, size); }, [] {});
  if (words.at(1) == "write") {
    const auto db = words.at(2) == "postgres"  ? DbClient::newPgClient(words.at(3), 1)
                    : words.at(2) == "mariadb" ? DbClient::newMysqlClient(words.at(3), 1)
                                               : DbClient::newSqlite3Client(words.at(3), 1);
    drogon::sync_wait(write_each(db));
    std::cout.flush();
    std::_Exit(0);  // Drogon's thread may still hold the client.
  }
  postrider::App app(postrider::load_config(), "checks");
  std::atomic<bool> is_next_read_only = words.back() == "first-read-only";
  app.on_connect([&](postrider::DrogonTransaction& tx) {
    if (is_next_read_only.exchange(false))
      tx->execSqlSync("SET default_transaction_read_only = on");
  });
  app.job(script, [](postrider::DrogonTransaction& tx, const Script& given) {
    for (const auto& step : given.steps)
      run_step(tx, step);
  });
  try {
    postrider::run_with_drogon(app);
  } catch (const postrider::Exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
  }
}
