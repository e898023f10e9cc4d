#pragma once
/// \file
/// The column `headers` of `inbox_messages`: all that is kept of a message and is never searched.
///
/// It holds names and values in turn, each as its length, a colon and its bytes. It is not JSON, as
/// the headers of a stranger's message may hold any bytes. The message's headers come first. A
/// vertical bar and an empty pair follow them, and then the other fields.

#include <string>
#include <string_view>

#include <postrider/error_text.hpp>
#include <postrider/event.hpp>

namespace postrider::store::inbox {

struct StoredEnvelope {
  Headers headers = {};
  std::string topic = {};
  std::string position = {};
  Headers properties = {};
  std::string receipt_source = {};
  std::string detail = {};
  std::string detail_code = {};  ///< the failure code that `detail` explains
  std::string in_parts = {};     ///< not empty: the message itself is in `inbox_parts`
  std::string error_type = {};
  std::string error_message = {};
  std::string error_stack = {};
  /// The ordering key of a dead letter that has left its line.
  std::string former_key = {};

  [[nodiscard]] ErrorText error() const { return {error_type, error_message, error_stack}; }
  void set_error(const ErrorText& text) {
    error_type = text.type;
    error_message = text.message;
    error_stack = text.stack;
  }
};

[[nodiscard]] std::string pack_envelope(const StoredEnvelope& envelope);
[[nodiscard]] StoredEnvelope unpack_envelope(std::string_view packed);

}  // namespace postrider::store::inbox
