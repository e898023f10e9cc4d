#include "store/sql/inbox/inbox_traces.hpp"

#include <cstdint>
#include <string>
#include <vector>

#include "base/try.hpp"
#include "values/inbox_source.hpp"

namespace postrider::store::inbox {
namespace {

// On MySQL the statement returns each row of a line, and stops after this many.
constexpr std::int64_t max_trace_rows = 64;

/// Returns the number of rows.
Result<std::int64_t> add_traces(Session& session, const InboxLookup& lookup, InboxTraces& traces) {
  auto rows = session.named("inbox_messages_traces");
  rows.bind(":consumer", lookup.consumer).bind(":receipt_source", lookup.receipt_source);
  rows.bind(":source", lookup.source);
  rows.bind(":queue_source", join_inbox_source(lookup.source, lookup.queue));
  rows.bind_list(":ids", lookup.ids).bind_list(":keys", lookup.keys);
  if (rows.has(":limit")) rows.bind(":limit", max_trace_rows);
  std::int64_t count = 0;
  while (rows.next()) {
    if (rows.integer(0) == 2) {
      traces.horizon_ms = std::stoll(rows.text(1));
      continue;
    }
    (rows.integer(0) == 0 ? traces.ids : traces.keys).insert(rows.text(1));
    ++count;
  }
  POSTRIDER_TRY(rows.result());
  return count;
}

}  // namespace

Result<InboxTraces> read_traces(Session& session, InboxLookup lookup) {
  InboxTraces traces;
  while (true) {
    const auto count = POSTRIDER_TRY(add_traces(session, lookup, traces));
    if (count < max_trace_rows) return traces;
    const auto found =
        std::erase_if(lookup.ids, [&](const std::string& id) { return traces.ids.contains(id); }) +
        std::erase_if(lookup.keys,
                      [&](const std::string& key) { return traces.keys.contains(key); });
    if (found > 0) continue;
    // The columns no longer compare bytes, so the rows do not say what they have matched.
    traces.ids.insert(lookup.ids.begin(), lookup.ids.end());
    return traces;
  }
}

}  // namespace postrider::store::inbox
