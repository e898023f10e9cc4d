#include "runtime/monitoring/pooler_warning.hpp"

namespace postrider::runtime {

std::shared_ptr<service::Service> pooler_warning_service(const Session& session,
                                                         observe::Log& log) {
  if (!session.backend().behind_transaction_pooler) return {};
  const auto step = [detect = session.backend().behind_transaction_pooler,
                     &log](const service::Context&) {
    const auto pooled = detect(Deadline::after(std::chrono::seconds(3)));
    // The command itself reports a database that fails.
    if (!pooled || !*pooled) return service::Next::done();
    log.write(Severity::warning, "pooler_in_transaction_mode",
              {{"detail",
                "the store is behind a pooler in transaction mode, so this process polls instead "
                "of using LISTEN. Relays do not share partitions, and take over only when a lease "
                "expires. Connect directly to avoid that."}});
    return service::Next::done();
  };
  return service::make_service("pooler_warning", step);
}

}  // namespace postrider::runtime
