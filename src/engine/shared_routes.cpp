#include "engine/shared_routes.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/try.hpp"
#include "values/stored_routes.hpp"

namespace postrider::engine {

// A change of the stored routes raises the tokens, so they hold for as long as the leases do.
Result<void> share_stored_routes(const std::function<Result<std::string>()>& read,
                                 LeaseGrant& grant, std::vector<Lease>& known) {
  std::vector<Lease> leases;
  std::ranges::transform(grant.leases, std::back_inserter(leases), &GrantedLease::lease);
  if (leases.empty() || leases == known) return {};
  const auto text = POSTRIDER_TRY(read());
  if (!text.empty()) {
    const auto stored = POSTRIDER_TRY(decode_stored_routes(text));
    grant.shared_routes = definitions_in_force(stored);
    for (const auto& [owner, group] : stored)
      std::ranges::copy(group.owed_jobs, std::back_inserter(grant.owed_job_routes));
  }
  known = std::move(leases);
  return {};
}

}  // namespace postrider::engine
