#pragma once
/// \file
/// Translates the content header of a message into the text that a handler gets.

#include <postrider/consumer_values.hpp>

#include "connectors/amqp/amqp_link.hpp"

namespace postrider::amqp {

/// Sets the headers of `message`, and adds to its properties.
void read_content_header(const amqp_basic_properties_t& given, IncomingMessage& message);

}  // namespace postrider::amqp
