#include "tables/event_filter.hpp"

#include <algorithm>
#include <chrono>

namespace postrider::inspect {

SqlParameters event_filter(const std::string& type, const Aggregate& aggregate,
                           const TimeWindow& written, const SqlParameters& more) {
  // Every database can store the times between these two.
  constexpr Timestamp earliest{};
  constexpr Timestamp latest{std::chrono::years(8000)};
  SqlParameters all{{":type", type},
                    {":aggregate_type", aggregate.type},
                    {":aggregate_id", aggregate.id},
                    {":by_time", std::string(written.is_open() ? "" : "yes")},
                    {":since", std::clamp(written.since.value_or(earliest), earliest, latest)},
                    {":until", std::clamp(written.until.value_or(latest), earliest, latest)}};
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

}  // namespace postrider::inspect
