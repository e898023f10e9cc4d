#include "connectors/aws/aws_presign.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/base64.hpp"
#include "base/digest.hpp"
#include "base/percent_encoding.hpp"
#include "base/timestamp_text.hpp"

namespace postrider::aws {
namespace {

std::string digest_hex(const std::array<std::uint8_t, 32>& digest) {
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

/// Returns a time like 20260102T030405Z.
std::string signing_time(Timestamp now) {
  auto text = timestamp_text(now);
  text.resize(text.find('.'));
  std::erase_if(text, [](char c) { return c == '-' || c == ':'; });
  return text + 'Z';
}

}  // namespace

std::string presigned_query(const PresignedRequest& request, const Credentials& credentials,
                            Timestamp now) {
  constexpr std::string_view algorithm = "AWS4-HMAC-SHA256";
  const auto time = signing_time(now);
  const std::array<std::string, 4> scope_parts{time.substr(0, time.find('T')), request.region,
                                               request.service, "aws4_request"};
  const auto scope = fmt::format("{}", fmt::join(scope_parts, "/"));

  auto parameters = request.parameters;
  parameters["X-Amz-Algorithm"] = algorithm;
  parameters["X-Amz-Credential"] = credentials.access_key_id + "/" + scope;
  parameters["X-Amz-Date"] = time;
  parameters["X-Amz-Expires"] = std::to_string(request.lifetime.count());
  parameters["X-Amz-SignedHeaders"] = "host";
  if (!credentials.session_token.empty()) {
    parameters["X-Amz-Security-Token"] = credentials.session_token;
  }
  std::string query;
  for (const auto& [name, value] : parameters)
    query += fmt::format("{}{}={}", query.empty() ? "" : "&", name, uri_encoded(value));

  const auto canonical =
      fmt::format("GET\n/\n{}\nhost:{}\n\nhost\n{}", query, request.host, digest_hex(sha256({""})));
  auto key = "AWS4" + credentials.secret_access_key;
  for (const auto& part : scope_parts) {
    const auto derived = hmac_sha256(key, {part});
    key.assign(derived.begin(), derived.end());
  }
  const auto signature =
      hmac_sha256(key, {algorithm, "\n", time, "\n", scope, "\n", digest_hex(sha256({canonical}))});
  return query + "&X-Amz-Signature=" + digest_hex(signature);
}

MskToken msk_token(const std::string& region, const Credentials& credentials, Timestamp now) {
  // AWS's signers name this host in every partition. It is signed, and never contacted.
  const PresignedRequest request{"kafka." + region + ".amazonaws.com",
                                 region,
                                 "kafka-cluster",
                                 {{"Action", "kafka-cluster:Connect"}}};
  auto token = encode_base64(fmt::format("https://{}/?{}&User-Agent=postrider", request.host,
                                         presigned_query(request, credentials, now)));
  std::ranges::replace(token, '+', '-');
  std::ranges::replace(token, '/', '_');
  std::erase(token, '=');
  const Timestamp end = now + request.lifetime;
  return {token, std::min(end, credentials.expires_at.value_or(end))};
}

}  // namespace postrider::aws
