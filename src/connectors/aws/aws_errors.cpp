#include "connectors/aws/aws_errors.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "connectors/aws/aws_wire.hpp"

namespace postrider::aws {
namespace {

/// AWS does not say how long to wait. Its quotas are per second.
constexpr milliseconds throttle_pause{1'000};
constexpr std::size_t max_code_bytes = 48;

struct Meaning {
  ErrorCode code;
  Disposition disposition;
  std::string_view advice;
};

constexpr Meaning throttling{ErrorCode::busy, Disposition::retry,
                             "The request rate is over a quota. Raise the quota if this persists."};
constexpr Meaning bad_credentials{ErrorCode::auth_failed, Disposition::stop,
                                  "Check the credentials, the region and this host's clock."};
constexpr Meaning forbidden{ErrorCode::permission_denied, Disposition::stop,
                            "Check the IAM policy and that of the queue or topic."};
constexpr Meaning no_resource{ErrorCode::not_found, Disposition::stop,
                              "Create the queue or topic, or correct region, account and name."};
constexpr Meaning bad_kms_key{ErrorCode::permission_denied, Disposition::stop,
                              "Check the state and the policy of the KMS key."};
constexpr Meaning bad_message{ErrorCode::invalid_argument, Disposition::reject,
                              "Check the message against the maximum size of the queue or topic."};
constexpr Meaning bad_route{ErrorCode::config_invalid, Disposition::stop,
                            "Check the name and type of the queue or topic, and the route's keys."};
constexpr Meaning server_fault{ErrorCode::unavailable, Disposition::in_doubt,
                               "The fault is on the service's side."};
constexpr Meaning unexpected{ErrorCode::protocol, Disposition::stop,
                             "Check the URL and the endpoint."};

struct KnownCode {
  std::string_view code;  ///< as `plain_code` returns it
  const Meaning* meaning;
};

// Source: the API references of SQS, SNS and STS, and their lists of common errors.
constexpr auto known_codes = std::to_array<KnownCode>({
    {"RequestLimitExceeded", &throttling},
    {"TooManyRequests", &throttling},
    {"OverLimit", &throttling},
    {"ExpiredToken", &bad_credentials},
    {"IncompleteSignature", &bad_credentials},
    {"InvalidClientTokenId", &bad_credentials},
    {"InvalidIdentityToken", &bad_credentials},
    {"InvalidSecurity", &bad_credentials},
    {"InvalidSignature", &bad_credentials},
    {"MissingAuthenticationToken", &bad_credentials},
    {"RequestExpired", &bad_credentials},
    {"SignatureDoesNotMatch", &bad_credentials},
    {"UnrecognizedClient", &bad_credentials},
    {"AccessDenied", &forbidden},
    {"AuthorizationError", &forbidden},
    {"NotAuthorized", &forbidden},
    {"OptInRequired", &forbidden},
    {"InvalidAddress", &no_resource},
    {"NonExistentQueue", &no_resource},
    {"NotFound", &no_resource},
    {"QueueDoesNotExist", &no_resource},
    {"BatchRequestTooLong", &bad_message},
    {"InvalidMessageContents", &bad_message},
    {"InvalidParameter", &bad_message},
    {"InvalidParameterValue", &bad_message},
    {"ParameterValueInvalid", &bad_message},
    {"Validation", &bad_message},
    {"InternalError", &server_fault},
    {"InternalFailure", &server_fault},
});

/// An invalid parameter is the fault of the route if AWS's message has one of these phrases.
constexpr auto route_phrases = std::to_array<std::string_view>(
    {"Invalid parameter: TopicArn", "Invalid parameter: Topic Name", "ContentBasedDeduplication",
     "not valid for this queue type", "not valid for this topic type"});

/// Removes what differs between the protocols. Returns an empty string for what is no code.
std::string_view plain_code(std::string_view code) {
  constexpr std::string_view legacy_prefix = "AWS.SimpleQueueService.";
  constexpr std::string_view suffix = "Exception";
  if (const auto hash = code.rfind('#'); hash != code.npos) code.remove_prefix(hash + 1);
  if (code.starts_with(legacy_prefix)) code.remove_prefix(legacy_prefix.size());
  if (code.ends_with(suffix)) code.remove_suffix(suffix.size());
  const bool is_code = code.size() <= max_code_bytes && std::ranges::all_of(code, [](char c) {
                         return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '.';
                       });
  return is_code ? code : std::string_view();
}

const Meaning& meaning_of(std::string_view code, std::string_view message,
                          const Meaning& otherwise) {
  if (code.find("Throttl") != code.npos) return throttling;  // There are seven spellings.
  if (code.starts_with("Kms") || code.starts_with("KMS")) return bad_kms_key;
  const auto is_said = [&](std::string_view phrase) {
    return message.find(phrase) != message.npos;
  };
  if (code.starts_with("InvalidParameter") && std::ranges::any_of(route_phrases, is_said)) {
    return bad_route;
  }
  const auto known = std::ranges::find(known_codes, code, &KnownCode::code);
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): each meaning is a constant.
  return known == known_codes.end() ? otherwise : *known->meaning;
}

const Meaning& meaning_of_status(int status) {
  if (status >= 500) return server_fault;
  if (status == 429) return throttling;
  if (status == 413) return bad_message;
  return status == 401 || status == 403 ? bad_credentials : unexpected;
}

Error make_error(const Meaning& meaning, const std::string& answer) {
  return {meaning.code, meaning.disposition,
          fmt::format("AWS answered {}. {}", answer, meaning.advice), "aws", answer};
}

Outcome outcome_of_error(const Error& error) {
  if (error.code == ErrorCode::busy) return Outcome::throttled(throttle_pause, error.message);
  if (error.disposition != Disposition::in_doubt) return postrider::outcome_of(error);
  return Outcome::answered_unknown("server_error", error.message);
}

}  // namespace

Error error_of(const http::Response& response) {
  if (response.fault) {
    return {ErrorCode::unavailable, response.sent ? Disposition::in_doubt : Disposition::retry,
            response.fault->detail, "aws", ""};
  }
  const auto& body = response.answer.body();
  auto given = json_string(parse_json(body), "__type");
  if (given.empty()) given = xml_element(body, "Code");
  const auto code = plain_code(given);
  return make_error(meaning_of(code, body, meaning_of_status(response.status)),
                    code.empty() ? std::to_string(response.status) : std::string(code));
}

Outcome outcome_of_failed_request(const http::Response& response) {
  if (response.fault) return *response.fault;
  auto outcome = outcome_of_error(error_of(response));
  // This is an outage. If one message causes it, the relay finds that out from the others.
  outcome.connection_lost = outcome.kind == OutcomeKind::unknown;
  outcome.excerpt = response.answer.excerpt();
  return outcome;
}

Outcome outcome_of_failed_entry(std::string_view code, bool sender_fault,
                                std::string_view message) {
  code = plain_code(code);
  return outcome_of_error(
      make_error(meaning_of(code, message, sender_fault ? bad_message : server_fault),
                 code.empty() ? "with an error" : std::string(code)));
}

}  // namespace postrider::aws
