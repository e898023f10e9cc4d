#include "config/key_builders.hpp"

namespace postrider::config::builders {

std::vector<Key> aws_keys() {
  const std::string aws = "routes.aws";
  return add_format_keys(
      {
          expanding(key({aws, "endpoint",
                         "A URL that replaces the region's endpoint, as for a VPC endpoint or an "
                         "emulator."},
                        K::text, 1, 4096, MEMBER(route->aws.endpoint))),
          key({aws, "profile",
               "A profile of the shared files. It takes precedence over credentials in the "
               "environment."},
              K::text, 1, 255, MEMBER(route->aws.profile)),
          key({aws, "connections",
               "The maximum number of concurrent requests, each with up to ten messages."},
              K::integer, 1, AwsOptions::max_connections, MEMBER(route->aws.connections)),
          key({aws, "deduplicate",
               "Whether a FIFO queue or topic drops a repeated message with the same event id."},
              K::boolean, 0, 0, MEMBER(route->aws.deduplicate)),
          key({aws, "fair_queue",
               "Whether standard queues and topics also get the aggregate as message group."},
              K::boolean, 0, 0, MEMBER(route->aws.fair_queue)),
          key({aws, "ca_file",
               "A file of CA certificates for TLS. By default the system's CAs are trusted."},
              K::text, 1, 4096, MEMBER(route->aws.ca_file)),
          key({aws, "connect_timeout", "The timeout for DNS, TCP and TLS together."}, K::duration,
              100 * ms, 10 * minute, MEMBER(route->aws.connect_timeout)),
      },
      MEMBER(route->aws.format));
}

}  // namespace postrider::config::builders
