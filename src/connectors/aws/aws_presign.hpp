#pragma once
/// \file
/// Signature Version 4 in a URL's query, which libcurl cannot make. AWS uses it for login tokens.

#include <chrono>
#include <map>
#include <string>

#include <postrider/clock.hpp>

#include "connectors/aws/aws_credentials.hpp"

namespace postrider::aws {

/// A GET of the path "/".
struct PresignedRequest {
  std::string host;  ///< as in the header Host
  std::string region;
  std::string service;
  std::map<std::string, std::string> parameters;  ///< Names must need no encoding.
  std::chrono::seconds lifetime{900};
};

/// Returns the query with its signature, without the question mark.
[[nodiscard]] std::string presigned_query(const PresignedRequest& request,
                                          const Credentials& credentials, Timestamp now);

struct MskToken {
  std::string value;
  Timestamp expires_at;
};

/// Returns the OAUTHBEARER token with which Amazon MSK accepts an IAM identity.
[[nodiscard]] MskToken msk_token(const std::string& region, const Credentials& credentials,
                                 Timestamp now);

}  // namespace postrider::aws
