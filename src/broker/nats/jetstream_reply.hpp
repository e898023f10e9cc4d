#pragma once
/// \file
/// The JSON documents with which JetStream replies. Any subscriber can reply, so nothing about them
/// is taken for granted.

#include <string_view>

#include <postrider/outcome.hpp>

#include "broker/nats/nats_packet.hpp"

namespace postrider::nats {

/// Of the reply to a publish. The acknowledgement of a duplicate is a confirmation. It must name
/// `stream`, unless that is empty.
[[nodiscard]] Outcome outcome_of_ack(const Packet& reply, std::string_view stream);

}  // namespace postrider::nats
