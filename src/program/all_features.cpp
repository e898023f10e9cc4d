#include "program/all_features.hpp"

#include "features/access/commands.hpp"
#include "features/adoption/commands.hpp"
#include "features/config/commands.hpp"
#include "features/dead/commands.hpp"
#include "features/events/commands.hpp"
#include "features/excerpts/commands.hpp"
#include "features/identity/commands.hpp"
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
#include "features/worker/commands.hpp"

namespace postrider::cli {

std::vector<FeatureGroup> all_features() {
  return {
      {"Setup commands",
       {config_feature(), schema_feature(), identity_feature(), adoption_feature()}},
      {"Event commands",
       {events_feature(), excerpts_feature(), relay_feature(), dead_feature(), routes_feature(),
        replay_feature()}},
      {"Job commands", {jobs_feature(), worker_feature(), schedules_feature()}},
      {"Inbox and saga commands", {inbox_feature(), sagas_feature()}},
      {"Monitoring commands", {status_feature()}},
      {"Administration commands", {retention_feature(), access_feature(), verify_feature()}},
  };
}

}  // namespace postrider::cli
