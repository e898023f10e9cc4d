// Holds a MariaDB for all test processes of a CTest run.
#include "support/servers/database_supervisor.hpp"
#include "support/servers/mariadb_server.hpp"

int main(int count, char** arguments) {
  using namespace postrider::testing;
  const SupervisedDatabase database{
      why_no_mariadb(),
      [](const auto& serve) {
        const MariadbServer server;
        serve(server.folder(), server.port());
      },
      [](const auto& folder) { return supervised_mariadb(folder)->leftovers(); }};
  return supervise(database, {arguments, arguments + count});
}
