#include "runtime/subscribers/pauses.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include "base/urgent_scope.hpp"

namespace postrider::runtime {

std::function<std::optional<std::vector<std::string>>()> pause_reader(const Session& session,
                                                                      milliseconds timeout) {
  // A worker that has only met a subscriber's job may lack the role of a relay.
  static constexpr std::chrono::minutes rest_without_grant{10};
  return [&session, timeout, reader = std::shared_ptr<Database>(),
          rests_until = Instant::min()]() mutable -> std::optional<std::vector<std::string>> {
    const auto now = system_clock().steady();
    if (now < rests_until) return std::nullopt;
    if (!reader) reader = session.backend().database();
    const UrgentScope urgent;
    auto routes = Tables(reader, timeout).values<std::string>("routes_paused");
    if (routes) return *std::move(routes);
    if (is_table_unavailable(routes.error())) rests_until = now + rest_without_grant;
    return std::nullopt;
  };
}

}  // namespace postrider::runtime
