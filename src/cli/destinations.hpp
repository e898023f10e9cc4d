#pragma once
/// \file
/// From the settings of a route to what the registry makes its destination of.

#include "config/settings.hpp"
#include "registry/registry.hpp"

namespace postrider::cli {

[[nodiscard]] inline registry::DestinationOptions options_of(
    const config::RouteSettings& settings) {
  registry::DestinationOptions options;
  options.window = settings.route.window;
  options.masked_url = settings.masked_destination;
  options.amqp = settings.amqp;
  options.aws = settings.aws;
  options.http = settings.http;
  options.kafka = settings.kafka;
  options.mail = settings.mail;
  options.nats = settings.nats;
  options.redis = settings.redis;
  options.telegram = settings.telegram;
  // A task goes where workers look for it, in the form that they read.
  if (settings.route.job) {
    options.amqp.routing_key = options.kafka.topic = settings.route.job->queue;
    options.amqp.format = options.kafka.format = {};
    options.nats.subject = options.redis.stream = settings.route.job->queue;
    options.nats.format = options.redis.format = options.aws.format = {};
    // The next dispatch of a job is not a duplicate.
    options.nats.deduplicate = options.aws.deduplicate = false;
  }
  return options;
}

}  // namespace postrider::cli
