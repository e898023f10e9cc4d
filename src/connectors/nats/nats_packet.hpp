#pragma once
/// \file
/// A message of the NATS protocol, and what may stand in one.
///
/// A receiver on libnats 3.4 takes the line after an empty header for its value. So empty headers
/// travel as a list of their names, separated by spaces, in `postrider-empty-headers`.

#include <memory>
#include <string>
#include <string_view>

#include <nats/nats.h>

#include <postrider/event.hpp>

namespace postrider::nats {

/// Errors: with `reject`. The server would end the connection for a subject with a space or of
/// excessive length, and store a wildcard as if it were a name.
[[nodiscard]] Result<void> check_subject(std::string_view subject);
/// Whether `name` can be that of a stream or a consumer.
[[nodiscard]] bool is_name(std::string_view name);
/// Errors: with `reject`, for what would break a header's line or give orders to JetStream.
[[nodiscard]] Result<void> check_header(std::string_view name, std::string_view value);

class Packet {
 public:
  /// Takes ownership.
  explicit Packet(natsMsg* message) : message_(message, natsMsg_Destroy) {}
  /// `reply` may be empty. Requires: the subject has passed its check.
  Packet(const std::string& subject, const std::string& reply, std::string_view body);

  /// Requires: a header that is not ours has passed its check.
  void add_header(std::string_view name, std::string_view value);

  [[nodiscard]] std::string_view subject() const;
  [[nodiscard]] std::string_view reply() const;
  [[nodiscard]] std::string_view body() const;
  /// The first value of each. A status line appears as "Status" and "Description".
  [[nodiscard]] Headers headers() const;
  [[nodiscard]] natsMsg* native() const { return message_.get(); }

 private:
  std::unique_ptr<natsMsg, void (*)(natsMsg*)> message_;
};

}  // namespace postrider::nats
