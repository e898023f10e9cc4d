#include "features/sagas/code/cpp/director.hpp"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>

#include "clients/cpp/connections.hpp"
#include "store/sql/connection.hpp"

namespace actor {
namespace {

struct RolledBack {};

void disturb(const json& fault, const std::string& moment) {
  if (fault == "crash_" + moment) ::kill(::getpid(), SIGKILL);
  if (fault == "error_" + moment) {
    throw postrider::Exception({postrider::ErrorCode::unavailable, postrider::Disposition::retry,
                                "the connection is lost", "postgres", ""});
  }
}

/// An app that never runs supplies the real transactions.
class FaultyConnection final : public postrider::AppConnection {
 public:
  void transact(const Work& work) override {
    json fault;
    try {
      real_.transact([&](const postrider::Transaction& tx) {
        FaultyTransaction handle{tx};
        if (!work(&handle, tx)) throw RolledBack();
        // On MySQL, a step's savepoint has replaced the one of that name which `transact` expects.
        if (tx.session().sql_dialect() == postrider::SqlDialect::mariadb)
          static_cast<void>(
              tx.session().run({"guard", "SAVEPOINT postrider_handler", {}, {}}).value());
        fault = ask({{"ask", "commit"}});
        disturb(fault, "before");
      });
    } catch (const RolledBack&) {
      return;
    }
    disturb(fault, "after");
  }

 private:
  postrider::App real_{app_options()};
};

}  // namespace

postrider::AppOptions app_options() {
  auto options = postrider::load_config();
  options.store = variable("ACTOR_STORE");
  options.settings = {{"schema", variable("ACTOR_SCHEMA")},
                      {"prefix", variable("ACTOR_PREFIX")},
                      {"worker.queues", variable("ACTOR_QUEUE")}};
  std::erase_if(options.settings, [](const auto& setting) { return setting.second.empty(); });
  options.relay = false;
  return options;
}

json ask(const json& question, const std::stop_token& stop) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<std::uint16_t>(std::stoi(variable("ACTOR_PORT"))));
  const int suite = ::socket(AF_INET, SOCK_STREAM, 0);
  const auto line = question.dump() + "\n";
  if (::connect(suite, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      ::write(suite, line.data(), line.size()) != std::ssize(line))
    std::_Exit(1);
  std::string answer;
  {
    const std::stop_callback give_up(stop, [suite] { ::shutdown(suite, SHUT_RD); });
    std::array<char, 4096> buffer{};
    for (ssize_t count = 0; (count = ::read(suite, buffer.data(), buffer.size())) > 0;)
      answer.append(buffer.data(), static_cast<std::size_t>(count));
  }
  ::close(suite);
  if (answer.ends_with('\n')) return json::parse(answer);
  if (!stop.stop_requested()) std::_Exit(1);
  throw std::runtime_error("stopped");
}

std::unique_ptr<postrider::AppConnection> connect_with_faults(
    const std::string& /*address*/, const postrider::SchemaNames& /*names*/) {
  return std::make_unique<FaultyConnection>();
}

}  // namespace actor
