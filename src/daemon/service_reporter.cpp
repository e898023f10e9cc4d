#include "daemon/service_reporter.hpp"

#include <string>

#include "observe/service_failures.hpp"

namespace postrider::cli {

service::Reporter service_reporter(observe::Log& log) {
  const auto failed = [&log](const std::string& name, const Error& error) {
    observe::service_failures().report(name, error);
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
