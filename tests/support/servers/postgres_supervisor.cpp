// Holds a PostgreSQL for all test processes of a CTest run.
#include "support/servers/database_supervisor.hpp"
#include "support/servers/postgres_server.hpp"

int main(int count, char** arguments) {
  using namespace postrider::testing;
  const SupervisedDatabase database{
      why_no_postgres(),
      [](const auto& serve) {
        const PostgresServer server({}, {{"LD_PRELOAD", without_flushes}});
        serve(server.folder(), server.port());
      },
      [](const auto& folder) { return supervised_postgres(folder)->leftovers(); }};
  return supervise(database, {arguments, arguments + count});
}
