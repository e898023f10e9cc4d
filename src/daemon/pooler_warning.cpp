#include "daemon/pooler_warning.hpp"

namespace postrider::cli {

std::jthread warn_of_transaction_pooler(const Session& session, observe::Log& log) {
  if (!session.backend().behind_transaction_pooler) return {};
  return std::jthread([detect = session.backend().behind_transaction_pooler, &log] {
    const auto pooled = detect(Deadline::after(std::chrono::seconds(3)));
    if (!pooled || !*pooled) return;  // The command itself reports a database that fails.
    log.write(Severity::warning, "pooler_in_transaction_mode",
              {{"detail",
                "the store is behind a pooler in transaction mode, so this process polls instead "
                "of using LISTEN. Relays do not share partitions, and take over only when a lease "
                "expires. Connect directly to avoid that."}});
  });
}

}  // namespace postrider::cli
