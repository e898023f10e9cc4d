#include <postrider/saga/choreography.hpp>

#include "saga/number_header.hpp"

namespace postrider {

Result<NewEvent> caused_by(const Event& cause, NewEvent effect, std::int64_t hop_limit) {
  const auto hops = cause.headers.contains(flow_header::hops)
                        ? number_header(cause, flow_header::hops)
                        : Result<std::int64_t>(0);
  if (!hops) return hops.error();
  if (*hops >= hop_limit) {
    return Error{ErrorCode::limit_exceeded, Disposition::reject,
                 effect.type + " would follow " + std::to_string(*hops) +
                     " reactions, and the limit is " + std::to_string(hop_limit) +
                     ". Look for services that trigger each other.",
                 "saga", ""};
  }
  auto& headers = effect.headers;
  headers[flow_header::hops] = std::to_string(*hops + 1);
  headers[flow_header::correlation_id] = headers[flow_header::causation_id] =
      cause.id.value().to_string();
  for (const auto* inherited : {flow_header::correlation_id, saga_header::replay}) {
    if (cause.headers.contains(inherited)) headers[inherited] = cause.headers.at(inherited);
  }
  return effect;
}

}  // namespace postrider
