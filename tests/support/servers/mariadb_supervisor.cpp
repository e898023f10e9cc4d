// Holds a MariaDB for all test processes of a CTest run.
#include <cstdlib>

#include "support/servers/database_supervisor.hpp"
#include "support/servers/mariadb_server.hpp"

int main(int count, char** arguments) {
  using namespace postrider::testing;
  const SupervisedDatabase database{
      why_no_mariadb(),
      [](const auto& serve) {
        std::vector<std::string> settings;
        // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread has started yet
        if (std::getenv("POSTRIDER_TEST_BINARY_LOG") != nullptr) settings = {"log-bin=binlog"};
        const MariadbServer server(settings);
        serve(server.folder(), server.port());
      },
      [](const auto& folder) { return supervised_mariadb(folder)->leftovers(); }};
  return supervise(database, {arguments, arguments + count});
}
