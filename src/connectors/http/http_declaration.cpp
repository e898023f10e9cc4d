// Declares HTTP endpoints and signed webhooks to the program.

#include <postrider/publisher/http.hpp>
#include <postrider/webhook.hpp>

#include "registry/declaration.hpp"

namespace postrider::registry {
namespace {

void bind_http_keys(KeyBinder& keys, HttpOptions& http) {
  keys.table("http");
  keys.list("secrets", http.secrets, WebhookKeys::most_keys,
            "The webhook signing secrets (whsec_…). Each one adds a signature, in this order.",
            Secrecy::secret);
  keys.list("headers", http.headers, 32, "Headers for every request, each as \"Name: value\".",
            Secrecy::secret);
  keys.boolean("idempotency_key", http.idempotency_key,
               "Whether the event's id is also sent in the Idempotency-Key header.");
  keys.list(
      "statuses", http.statuses, 100,
      "Overrides the meaning of status codes, as in \"404=rejected\" or \"5xx=unavailable\".");
  keys.boolean("plain_http", http.plain_http, "Whether unencrypted http:// URLs are allowed.");
  keys.list("allow", http.allow, 100,
            "Private addresses and CIDR ranges to which requests may be sent.");
  keys.text("proxy", http.proxy, 4096,
            "An HTTP proxy, as http://host:port. Proxy variables in the environment are ignored.",
            Secrecy::expands);
  keys.ca_file(http.ca_file);
  keys.client_certificate(http.certificate_file, http.key_file);
  keys.integer("connections", http.connections, 1, HttpOptions::most_connections,
               "The maximum number of concurrent requests.");
  keys.integer("rate", http.rate, 0, HttpOptions::most_rate,
               "The maximum number of requests per second. 0 means no limit.");
  keys.duration("connect_timeout", http.connect_timeout, 100ms, HttpOptions::most_connect_timeout,
                "The timeout for the DNS lookup, the connection and the TLS handshake together.");
  keys.duration("max_retry_after", http.most_retry_after, 1s, HttpOptions::longest_pause,
                "The longest delay that an endpoint can request with Retry-After.");
  keys.duration("gone_after", http.gone_after, 0ms, HttpOptions::longest_pause,
                "How long an endpoint must answer only 410 before it counts as gone.");
  keys.format(http.format);
}

#if POSTRIDER_BUILT_HTTP
/// Masks the query too, because many endpoints have their secret there.
std::string shown_endpoint(const std::string& url) {
  const auto question = url.find('?');
  const auto shown = displayed(url.substr(0, question));
  return question == std::string::npos ? shown : shown + "?***";
}

Result<Destination> http_destination(const std::string& url, const DestinationOptions& given) {
  auto http = read_keys(bind_http_keys, given.values);
  http.url = url;
  http.window = given.window;
  http.rate_group = given.rate_group;
  const auto shown = shown_endpoint(given.masked_url.empty() ? url : given.masked_url);
  if (const auto faults = validate(http); !faults.empty()) return invalid_options(shown, faults);
  return Destination{shown, false, [http] { return make_http_publisher(http); }};
}
#endif

}  // namespace

Declaration declare_http() {
  Declaration http;
  http.build_option = "POSTRIDER_WITH_HTTP";
  http.keys = describe_keys(bind_http_keys);
  http.destination.schemes = {{"https", "https://…"}, {"http", "http://…"}};
#if POSTRIDER_BUILT_HTTP
  http.destination.make = http_destination;
#endif
  return http;
}

}  // namespace postrider::registry
