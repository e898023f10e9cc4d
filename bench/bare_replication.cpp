#include <chrono>
#include <stdexcept>

#include "bench/bare.hpp"
#include "bench/bare_libpq.hpp"

namespace postrider::bench {

double read_slot(const std::string& conninfo, const std::string& name, std::int64_t events) {
  constexpr int xlog_data_header_bytes = 25;
  const auto begun = std::chrono::steady_clock::now();
  const auto connection = open_session(conninfo + " replication=database");
  const auto start = "START_REPLICATION SLOT " + name + " LOGICAL 0/0 (proto_version '1', " +
                     "publication_names '" + name + "', binary 'true')";
  expect(PQexec(connection.get(), start.c_str()), PGRES_COPY_BOTH);
  for (std::int64_t inserts = 0; inserts < events;) {
    char* message = nullptr;
    const int size = PQgetCopyData(connection.get(), &message, 0);
    if (size < 0) throw std::runtime_error(PQerrorMessage(connection.get()));
    if (size > xlog_data_header_bytes && message[xlog_data_header_bytes] == 'I') ++inserts;
    PQfreemem(message);
  }
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count();
}

}  // namespace postrider::bench
