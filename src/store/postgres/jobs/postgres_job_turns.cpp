#include "store/postgres/jobs/postgres_job_turns.hpp"

#include "base/try.hpp"
#include "store/postgres/connection/postgres_session.hpp"
#include "store/sql/jobs/lane_queries.hpp"

namespace postrider::store::postgres {
namespace {

/// The columns of `jobs_keyed_queues` and `jobs_keyed_routes`.
enum KeyedColumn : std::uint8_t { keyed_name, keyed_priority, keyed_time, keyed_id, keyed_now };

}  // namespace

Result<ChosenJobs> JobTurns::choose(PostgresConnection& connection, const Fetch& fetch,
                                    const std::optional<DueLanes>& due, Deadline deadline) {
  if (fetches_left_ == 0 && !is_needed(due)) return ChosenJobs();
  // Under an old snapshot, looking for keys reads dead entries, so it is done only with a scan.
  const bool looks_for_keys = !due || due->scanned;
  std::vector<std::string> names;
  for (const auto& [name, wanted] : fetch.wanted) {
    if (!due || due->count(name) > 0) names.push_back(name);
  }
  Call call{broker_ ? "jobs_keyed_routes" : "jobs_keyed_queues"};
  call.parameters.time_if(fetch.now).texts(names).boolean(looks_for_keys);
  due.value_or(DueLanes()).append_to(call.parameters);
  const auto results = POSTRIDER_TRY(connection.read({&call, 1}, deadline));
  const auto& lanes = results.front();
  if (looks_for_keys)
    fetches_left_ = lanes.empty() ? std::max(fetches_left_ - 1, 0) : fetches_after_keys;

  PostgresSession session(connection);
  POSTRIDER_TRY(session.ready(deadline));
  auto chosen = choose_in_lanes(session, fetch, lanes);
  if (!chosen) columns_.forget();
  return chosen;
}

Result<ChosenJobs> JobTurns::choose_in_lanes(Session& session, const Fetch& fetch,
                                             const Rows& lanes) {
  ChosenJobs chosen;
  std::map<std::string, std::size_t> found;
  for (int row = 0; row < lanes.size(); ++row) {
    if (lanes.is_null(row, keyed_priority)) continue;
    const JobLane lane{std::string(lanes.text(row, keyed_name)),
                       lanes.smallest_integer(row, keyed_priority), broker_};
    const auto wanted = fetch.wanted.at(lane.name);
    // Without ageing, the fetch does not get to a lane if more urgent ones have enough.
    if (!fetch.has_ageing && found[lane.name] >= wanted) continue;
    const bool has_columns = POSTRIDER_TRY(columns_.exist(session));
    if (!has_columns) break;
    const auto now = lanes.time(row, keyed_now);
    const JobPlace start{lanes.time(row, keyed_time), lanes.uuid(row, keyed_id)};
    jobs::LaneQueries reads(session, lane, now, start);
    const auto in_turn = POSTRIDER_TRY(finder_.choose(lane, reads, wanted, now));
    found[lane.name] += in_turn.size();
    for (const auto& job : in_turn) {
      chosen.names.push_back(lane.name);
      chosen.priorities.push_back(lane.priority);
      chosen.ids.push_back(job.place.id);
    }
  }
  return chosen;
}

}  // namespace postrider::store::postgres
