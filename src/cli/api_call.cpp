#include "cli/api_call.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

Error bad_request(std::string message) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "admin", ""};
}

bool has_option(const Endpoint& endpoint, const std::string& name) {
  return command_help().at(endpoint.command).options.contains(name);
}

Result<Json> query_parameters(std::string query) {
  auto parameters = Json::object();
  if (query.empty()) return parameters;
  std::ranges::replace(query, '+', ' ');
  for (const auto& pair : admin::split(query, '&')) {
    const auto equals = pair.find('=');
    const auto value = admin::percent_decoded(pair.substr(equals + 1));
    if (equals == pair.npos || !value ||
        !parameters.emplace(pair.substr(0, equals), *value).second) {
      return bad_request("The query is malformed. Give each parameter once, as name=value.");
    }
  }
  return parameters;
}

Result<Json> body_parameters(const admin::Request& request) {
  // An ignored ?dry_run=true would do what it was meant to prevent.
  if (!request.query.empty()) return bad_request("Give the parameters of a POST in its body.");
  // An object of arrays is the deepest that is needed; copying a very deep one overflows the stack.
  bool too_deep = false;
  const auto keep = [&](int depth, Json::parse_event_t, Json&) {
    too_deep |= depth > 2;
    return depth <= 2;
  };
  auto body = Json::parse(request.body, keep, false);
  if (too_deep || !body.is_object()) return bad_request("The body must be a flat JSON object.");
  return body;
}

/// Builds a command line in which no value can be taken for an option or a command: options are
/// written --name=value, and positional arguments follow "--".
class CommandLine {
 public:
  CommandLine(const Endpoint& endpoint, const admin::Principal& principal)
      : endpoint_(endpoint), words_(admin::split("postrider " + endpoint.command, ' ')) {
    words_.emplace_back("--format=json");
    if (has_option(endpoint, "operator")) words_.push_back("--operator=" + principal.name);
  }

  Result<void> add_path(const std::string& path) {
    const auto patterns = admin::split(endpoint_.path, '/');
    const auto segments = admin::split(path, '/');
    for (std::size_t i = 0; i < patterns.size(); ++i) {
      if (!patterns[i].starts_with('{')) continue;
      const auto name = patterns[i].substr(1, patterns[i].size() - 2);
      auto added = add_value(name, admin::percent_decoded(segments[i]).value_or(""));
      if (!added) return added;
    }
    return {};
  }

  Result<void> add(const std::string& name, const Json& value) {
    if (std::ranges::count(endpoint_.parameters, name) == 0) {
      return bad_request(fmt::format("A parameter is unknown. This endpoint takes: [{}].",
                                     fmt::join(endpoint_.parameters, ", ")));
    }
    const auto& help = help_of(endpoint_, name);
    if (help.type_name.empty()) return add_flag(name, value);
    if (!help.repeated) return add_value(name, value);
    if (!value.is_array() || value.empty())
      return bad_request(name + " must be a non-empty array.");
    for (const auto& element : value)
      POSTRIDER_TRY(add_value(name, element));
    return {};
  }

  [[nodiscard]] Result<ParsedCommand> parse() const {
    std::vector<const char*> arguments;
    for (const auto& word : words_)
      arguments.push_back(word.c_str());
    if (!positionals_.empty()) arguments.push_back("--");
    for (const auto& [position, word] : positionals_)
      arguments.push_back(word.c_str());
    auto parsed = parse_command_line(static_cast<int>(arguments.size()), arguments.data());
    if (const auto* fault = std::get_if<UsageError>(&parsed)) return bad_request(fault->message);
    return std::get<ParsedCommand>(std::move(parsed));
  }

 private:
  Result<void> add_flag(const std::string& name, const Json& value) {
    if (value == false || value == "false") return {};
    if (value != true && value != "true") return bad_request(name + " must be true or false.");
    words_.push_back(fmt::format("--{}", option_name(name)));
    return {};
  }

  Result<void> add_value(const std::string& name, const Json& value) {
    if (!value.is_string() && !value.is_number_integer()) {
      return bad_request(name + " must be a string or an integer.");
    }
    const auto text = value.is_string() ? value.get<std::string>() : value.dump();
    const auto& help = help_of(endpoint_, name);
    // An empty filter would select more than was meant, and CLI11 reads "[]" and "{}" as an
    // empty list.
    const bool list_syntax =
        (text == "{}" && name != "payload") || (help.repeated && text.starts_with('['));
    if (text.empty() || list_syntax || text.find('\0') != text.npos) {
      return bad_request(name + " is empty or malformed.");
    }
    // These would read the daemon's files or its standard input.
    if (name == "payload" && (text == "-" || text.starts_with('@'))) {
      return bad_request("payload cannot be - or @FILE in the API. Pass the content itself.");
    }
    if (help.positional) {
      positionals_.emplace(help.position, text);
    } else {
      words_.push_back(fmt::format("--{}={}", option_name(name), text));
    }
    return {};
  }

  const Endpoint& endpoint_;
  std::vector<std::string> words_;
  std::multimap<std::size_t, std::string> positionals_;  // the members of a body have no order
};

Result<ParsedCommand> options_for(const Endpoint& endpoint, const admin::Request& request,
                                  const admin::Principal& principal) {
  const auto parameters = POSTRIDER_TRY(request.method == "GET" ? query_parameters(request.query)
                                                                : body_parameters(request));
  CommandLine line(endpoint, principal);
  POSTRIDER_TRY(line.add_path(request.path));
  for (const auto& [name, value] : parameters.items())
    POSTRIDER_TRY(line.add(name, value));
  return line.parse();
}

/// A command that did only a part of its work says so in its output.
std::string reason_in(const Transcript& transcript) {
  if (!transcript.complaints.empty()) return transcript.complaints;
  const auto output = Json::parse(transcript.output, nullptr, false);
  return output.is_object() ? output.value("message", transcript.output) : transcript.output;
}

admin::Response response_for(const Endpoint& endpoint, ExitCode code, Transcript transcript) {
  switch (code) {
    case ExitCode::ok:
    case ExitCode::exceeded:
      return {200, "application/json", std::move(transcript.output)};
    case ExitCode::usage:
      return admin::problem(400, transcript.complaints);
    case ExitCode::permission:
      return admin::problem(transcript.is_forbidden ? 403 : 500, transcript.complaints);
    case ExitCode::data:
      return endpoint.path.ends_with('}') ? admin::problem(404, "Not found.")
                                          : admin::problem(422, transcript.complaints);
    case ExitCode::unavailable:
    case ExitCode::temporary:
      return admin::problem(503, reason_in(transcript));
    default:
      return admin::problem(500, transcript.complaints);
  }
}

}  // namespace

CliResult<void> record_api_call(const std::string& action, const std::string& object,
                                const Invocation& call, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(call, console));
  return about("audit",
               session.backend().operations()->record_in_audit(
                   action, object, {call.api_caller, ""}, std::nullopt, session.deadline()));
}

admin::Response call_command(const Endpoint& endpoint, const admin::Request& request,
                             const admin::Principal& principal, const Session& session) {
  // A form on another site cannot send this type.
  const auto type = admin::split(admin::lower_case(request.header("content-type")), ';').front();
  if (request.method == "POST" && type != "application/json") {
    return admin::problem(415, "Send Content-Type: application/json.");
  }
  auto options = options_for(endpoint, request, principal);
  if (!options) return admin::problem(400, options.error().message);
  options->arguments.invocation.database.inherited = &session;
  options->arguments.invocation.api_caller = principal.name;
  options->arguments.invocation.is_viewer = !admin::allows(principal.role, admin::Role::operate);
  Transcript transcript;
  Console console(transcript);
  const auto code = endpoint.run(options->arguments, console);
  return response_for(endpoint, code, std::move(transcript));
}

}  // namespace postrider::cli
