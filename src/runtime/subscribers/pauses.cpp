#include "runtime/subscribers/pauses.hpp"

#include <memory>
#include <utility>

#include "base/urgent_scope.hpp"

namespace postrider::runtime {

std::function<std::optional<std::vector<std::string>>()> pause_reader(const Session& session,
                                                                      milliseconds timeout) {
  using Routes = std::optional<std::vector<std::string>>;
  return [&session, timeout, reader = std::shared_ptr<Database>()]() mutable -> Routes {
    if (!reader) reader = session.backend().database();
    const UrgentScope urgent;
    auto routes = Tables(reader, timeout).values<std::string>("routes_paused");
    if (routes) return *std::move(routes);
    return std::nullopt;
  };
}

}  // namespace postrider::runtime
