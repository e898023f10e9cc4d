#include "daemon/service_reporter.hpp"

#include <string>

#include "observe/service_failures.hpp"

namespace postrider::cli {

service::Reporter service_reporter(observe::Log& log, FailureFilter is_expected) {
  const auto failed = [&log, is_expected](const std::string& name, const Error& error) {
    if (is_expected != nullptr && is_expected(name, error)) {
      observe::service_failures().clear(name);
    } else {
      observe::service_failures().report(name, error);
    }
    log.write(Severity::warning, "service_failed",
              {{"service", name},
               {"code", std::string(to_string(error.code))},
               {"detail", error.message}});
  };
  const auto recovered = [&log](const std::string& name) {
    observe::service_failures().clear(name);
    log.write(Severity::info, "service_recovered", {{"service", name}});
  };
  const auto ended = [](const std::string& name) { observe::service_failures().clear(name); };
  return {failed, recovered, ended};
}

}  // namespace postrider::cli
