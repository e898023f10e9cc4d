#include "daemon/hardening.hpp"

#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <string_view>

#include <fmt/format.h>

#include "daemon/secret_files.hpp"
#include "runtime/monitoring/logging.hpp"

namespace postrider::cli {
namespace {

std::vector<Finding> exposure_of(const Session& session) {
  auto findings = diagnose_secret_files(session.loaded(), session.path());
  if (::geteuid() == 0) {
    findings.push_back(
        {"running_as_root", FindingSeverity::warning, "uid 0", "this process runs as root.",
         "An attacker who compromises it controls the whole host.", "Run it as a dedicated user."});
  }
  return findings;
}

}  // namespace

void conceal_passwords(std::span<char*> arguments) {
  for (char* const argument : arguments) {
    const std::string_view text(argument);
    if (registry::displayed(text) != text) std::fill_n(argument, text.size(), '*');
  }
}

Result<void> harden_process(const Session& session) {
  std::signal(SIGPIPE, [](int) {});  // Programs that we start would inherit SIG_IGN.
  const auto& settings = session.settings().security;
  if (!settings.core_dumps) {
    struct rlimit cores {};
    ::getrlimit(RLIMIT_CORE, &cores);
    cores.rlim_cur = 0;
    ::setrlimit(RLIMIT_CORE, &cores);
    ::prctl(PR_SET_DUMPABLE, 0);  // A core that is piped to a program ignores the limit.
  }
  const auto findings = exposure_of(session);
  if (!settings.strict || findings.empty()) return {};
  return Error{ErrorCode::config_invalid, Disposition::stop, runtime::one_line_of(findings.front()),
               "config", ""};
}

void log_exposure(const Session& session, observe::Log& log) {
  runtime::log_configuration_warnings(session, log);
  for (const auto& finding : exposure_of(session))
    log.write(Severity::warning, finding.code, {{"detail", runtime::one_line_of(finding)}});
}

}  // namespace postrider::cli
