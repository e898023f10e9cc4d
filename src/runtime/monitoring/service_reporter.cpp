#include "runtime/monitoring/service_reporter.hpp"

#include <string>

namespace postrider::runtime {

service::Reporter service_reporter(observe::Log& log, observe::ServiceFailures& failures,
                                   FailureFilter is_expected) {
  const auto failed = [&log, &failures, is_expected](const std::string& name, const Error& error) {
    if (is_expected != nullptr && is_expected(name, error)) {
      failures.clear(name);
    } else {
      failures.report(name, error);
    }
    log.write(Severity::warning, "service_failed",
              {{"service", name},
               {"code", std::string(to_string(error.code))},
               {"detail", error.message}});
  };
  const auto recovered = [&log, &failures](const std::string& name) {
    failures.clear(name);
    log.write(Severity::info, "service_recovered", {{"service", name}});
  };
  const auto ended = [&failures](const std::string& name) { failures.clear(name); };
  return {failed, recovered, ended};
}

}  // namespace postrider::runtime
