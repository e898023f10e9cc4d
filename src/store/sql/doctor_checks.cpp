#include "store/sql/doctor_checks.hpp"

#include <fmt/format.h>

namespace postrider::store {

Result<void> check_clocks(Session& session, const Clock& clock, const Examination& examination,
                          std::vector<Finding>& findings) {
  const auto before = clock.wall();
  const auto server = session.now(std::nullopt);
  if (!server) return server.error();
  const auto after = clock.wall();
  const auto ahead = *server > after ? *server - after : before - *server;
  if (ahead <= examination.clock_difference) return {};
  findings.push_back({"clocks_differ", FindingSeverity::warning, "clock",
                      fmt::format("the server's clock is {} s {} this host's.",
                                  std::chrono::duration_cast<std::chrono::seconds>(ahead).count(),
                                  *server > after ? "ahead of" : "behind"),
                      "Leases and due times use the server's clock and stay correct, but ids, logs "
                      "and times that applications supply do not match them.",
                      "Synchronize both hosts with the same time source."});
  return {};
}

Result<void> check_contradictions(Session& session, std::vector<Finding>& findings) {
  auto row = session.named("doctor_deep");
  if (!row.next() || row.integer(0) + row.integer(1) + row.integer(2) == 0) return row.result();
  findings.push_back(
      {"rows_contradict", FindingSeverity::error, "outbox_deliveries",
       fmt::format("{} held deliveries belong to routed events, {} others to events that are not "
                   "routed, and {} to none.",
                   row.integer(0), row.integer(1), row.integer(2)),
       "A relay never writes such rows. These events are sent twice, or never.",
       "Find out what wrote to these tables, and see the page on guarantees in the manual."});
  return {};
}

Result<StoredMarks> read_stored_marks(Session& session) {
  StoredMarks marks;
  auto rows = session.named("partitions_list");
  while (rows.next())
    marks[rows.text(4)].emplace_back(static_cast<std::int32_t>(rows.integer(0)));
  if (auto read = rows.result(); !read) return read.error();
  return marks;
}

}  // namespace postrider::store
