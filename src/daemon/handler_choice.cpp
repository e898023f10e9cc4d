#include "daemon/handler_choice.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "registry/credential_variables.hpp"

namespace postrider::cli {
namespace {

/// `postrider attempt` in a handler asks its worker. Where it cannot, it opens the database by the
/// same configuration file and by the variables that `security.pass_env` names.
std::map<std::string, std::string> handler_environment(const Session& session,
                                                       const AttemptServer& attempts) {
  std::map<std::string, std::string> variables;
  for (const auto& name : session.settings().security.pass_env) {
    if (auto value = environment(name)) variables[name] = *std::move(value);
  }
  if (session.path()) {
    variables["POSTRIDER_CONFIG"] = std::filesystem::absolute(*session.path()).string();
  }
  if (const auto& name = session.settings().store_name; !name.empty())
    variables["POSTRIDER_STORE_NAME"] = name;
  if (!attempts.address().empty()) variables[attempt_socket_variable] = attempts.address();
  return variables;
}

/// Returns the variables that are set and have supplied a secret, unless they are to be passed on.
std::vector<std::string> withheld_variables(const config::Loaded& loaded, bool has_relay) {
  const auto& secrets = loaded.secret_variables;
  auto names = registry::database_password_variables();
  names.insert(secrets.names.begin(), secrets.names.end());
  if (has_relay) names.insert(secrets.of_relay.begin(), secrets.of_relay.end());
  for (const auto& passed : loaded.settings.security.pass_env)
    names.erase(passed);
  std::erase_if(names, [](const std::string& name) { return !environment(name); });
  return {names.begin(), names.end()};
}

void log_withheld(const std::vector<std::string>& names, observe::Log& log) {
  if (names.empty()) return;
  log.write(Severity::info, "variables_withheld",
            {{"variables", fmt::to_string(fmt::join(names, ", "))},
             {"detail",
              "handlers do not inherit these variables, because they hold this process's secrets. "
              "To pass one on, name it in security.pass_env or POSTRIDER_SECURITY_PASS_ENV."}});
}

/// Adds a line "Name: value". No error repeats the line, because it may hold a secret.
Result<void> add_http_header(std::string_view line, std::map<std::string, std::string>& headers) {
  const auto colon = line.find(':');
  if (colon == std::string_view::npos) {
    return Error{ErrorCode::config_invalid, Disposition::stop,
                 "a header of --http-header or worker.http_headers has no colon. Write it as "
                 "\"Name: value\".",
                 "cli", ""};
  }
  const auto begin = std::min(line.find_first_not_of(" \t", colon + 1), line.size());
  headers[std::string(line.substr(0, colon))] = line.substr(begin);
  return {};
}

/// Flags add to the configured headers. They bypass the loader, which would split them at commas.
Result<std::map<std::string, std::string>> http_headers(const HandlerOptions& command,
                                                        const config::Settings& settings) {
  auto lines = settings.worker_http.headers;
  for (const auto& given : command.http_headers) {
    auto line = config::expand(given, environment);
    if (!line) return line.error();
    lines.push_back(std::move(line->text));
  }
  std::map<std::string, std::string> headers;
  for (const auto& line : lines) {
    if (auto added = add_http_header(line, headers); !added) return added.error();
  }
  return headers;
}

StdioOptions stdio_options(const std::vector<std::string>& command, observe::Log& log,
                           StopSignals& signals) {
  StdioOptions options;
  if (command != std::vector<std::string>{"-"}) options.command = command;
  options.log = [&log](Severity severity, std::string_view kind, const auto& fields) {
    log.write(severity, kind, observe::Fields(fields.begin(), fields.end()));
  };
  options.shutting_down = [&signals] { return signals.wait_for(milliseconds(0)); };
  options.request_shutdown = [&signals] { signals.forward_stop(); };
  return options;
}

}  // namespace

std::vector<config::Override> handler_overrides(const HandlerOptions& options) {
  std::vector<config::Override> overrides;
  const auto add = [&](const char* key, const std::string& value, const char* option) {
    if (!value.empty()) overrides.push_back({key, value, option});
  };
  add("worker.http_ca_file", options.http_ca_file, "--http-ca-file");
  add("worker.http_timeout", options.http_timeout, "--http-timeout");
  add("worker.http_connect_timeout", options.http_connect_timeout, "--http-connect-timeout");
  add("log.level", options.log_level, "--log-level");
  add("log.format", options.log_format, "--log-format");
  return overrides;
}

Result<registry::RunnerChoice> choose_handler(const HandlerOptions& command, const Session& session,
                                              const AttemptServer& attempts, observe::Log& log,
                                              StopSignals& signals) {
  registry::RunnerChoice choice;
  choice.exec = command.exec;
  choice.exec_environment = handler_environment(session, attempts);
  choice.exec_withheld = withheld_variables(session.loaded(), command.relay);
  for (const auto output : {ExecOutput::discard, ExecOutput::tail, ExecOutput::inherit}) {
    if (to_string(output) == command.exec_output) choice.exec_output = output;
  }
  choice.http = command.http;
  auto headers = http_headers(command, session.settings());
  if (!headers) return headers.error();
  const auto& http = session.settings().worker_http;
  choice.http_options.headers = std::move(headers).value();
  choice.http_options.ca_file = http.ca_file;
  choice.http_options.connect_timeout = http.connect_timeout;
  choice.http_options.answer_timeout = http.timeout;
  choice.exec_retry_all = command.exec_retry_all;
  choice.stdio = !command.stdio.empty();
  choice.stdio_options = stdio_options(command.stdio, log, signals);
  // One program can be the handler of a worker and of a receiver, which ignores its subscribers.
  choice.stdio_options.declare_handlers = [](std::string_view /*json*/) {};
  choice.stdio_options.withheld = choice.exec_withheld;
  choice.stdio_options.keep_errors = session.settings().worker.keep_errors;
  choice.stdio_options.environment = choice.exec_environment;
  choice.stdio_options.environment.erase(attempt_socket_variable);
  // A handler that needs one of them may fail as soon as it starts, so this is said first.
  if (!choice.exec.empty() || !choice.stdio_options.command.empty())
    log_withheld(choice.exec_withheld, log);
  return choice;
}

}  // namespace postrider::cli
