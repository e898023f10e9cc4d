#include "features/events/inspection.hpp"

#include <utility>
#include "runtime/routes/destinations.hpp"

namespace postrider::cli {

Result<inspect::Explainer> Inspection::explainer() {
  inspect::RecordedRoutes configured;
  for (const auto& each : session_.settings().routes)
    configured.push_back({each.route, runtime::shown_destination(each.route)});
  return inspect::Explainer::read(tables_, *jobs_, std::move(configured),
                                  session_.settings().relay.store_timeout);
}

Result<inspect::Reasons> Inspection::reasons_of(const ListedDelivery& listed) {
  auto state = POSTRIDER_TRY(explainer());
  auto explanation = POSTRIDER_TRY(state.explain(listed));
  return std::move(explanation.reasons);
}

}  // namespace postrider::cli
