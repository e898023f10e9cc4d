#include "features/common/readers.hpp"

#include "values/subscriber.hpp"

namespace postrider::cli {

Readers readers_of(bool has_configured_routes, const StoredRoutes& stored) {
  if (has_configured_routes) return Readers::relay;
  auto readers = Readers::unknown;
  for (const auto& [owner, group] : stored) {
    if (group.routes.empty()) continue;
    if (owner != subscribers_owner) return Readers::relay;
    readers = Readers::workers;
  }
  return readers;
}

std::string_view missing_reader_text(Readers readers) {
  return readers == Readers::workers ? "No worker with subscribers is running."
                                     : "No relay is running.";
}

std::string_view missing_reader_advice(Readers readers) {
  if (readers == Readers::workers)
    return "Start your application's worker, which also reads the events.";
  if (readers == Readers::relay) return "Start `postrider relay --loop`.";
  return "Start `postrider relay --loop` with your routes, or the worker that has your "
         "subscribers.";
}

}  // namespace postrider::cli
