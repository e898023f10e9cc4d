#include "program/all_features.hpp"

#include "features/access/commands.hpp"
#include "features/adoption/commands.hpp"
#include "features/config/commands.hpp"
#include "features/dead/commands.hpp"
#include "features/events/commands.hpp"
#include "features/excerpts/commands.hpp"
#include "features/inbox/commands.hpp"
#include "features/jobs/commands.hpp"
#include "features/relay/commands.hpp"
#include "features/replay/commands.hpp"
#include "features/retention/commands.hpp"
#include "features/routes/commands.hpp"
#include "features/sagas/commands.hpp"
#include "features/schedules/commands.hpp"
#include "features/schema/commands.hpp"
#include "features/status/commands.hpp"
#include "features/verify/commands.hpp"

namespace postrider::cli {

std::vector<Feature> all_features() {
  return {config_feature(),   schema_feature(), adoption_feature(),  events_feature(),
          excerpts_feature(), relay_feature(),  status_feature(),    dead_feature(),
          routes_feature(),   replay_feature(), jobs_feature(),      schedules_feature(),
          inbox_feature(),    sagas_feature(),  retention_feature(), access_feature(),
          verify_feature()};
}

}  // namespace postrider::cli
