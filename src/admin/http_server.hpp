#pragma once
/// \file
/// A small HTTP/1.1 server for hostile clients: one event loop, one request per connection, and a
/// bound on headers, body, time, connections and waiting work.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <variant>

#include "admin/http.hpp"

namespace postrider::admin {

/// Each has threads of its own, so that commands on a hung database do not hold up a scrape.
enum class Pool : std::uint8_t { monitoring, commands };

inline constexpr const char* event_stream_type = "text/event-stream";

/// A response whose making may block.
struct Deferred {
  Pool pool;
  std::function<Response()> make;
  /// Send it as server-sent events. The handler is given the request again every second, and so
  /// checks its token again. Each body that differs from the last is an event; the first answer
  /// that is not 200 ends the stream.
  bool stream = false;
};

using Reply = std::variant<Response, Deferred>;

/// Called on the event loop; must not block.
using Handler = std::function<Reply(const Request&)>;

struct ServerOptions {
  ListenAddress address;
  std::string certificate_file = {};  ///< empty: no TLS
  std::string key_file = {};
  std::size_t max_body_bytes = 64U << 10U;  ///< enough for about 1,500 ids
  std::size_t command_threads = 4;
};

/// Serves until it is destroyed. That drops all connections, and waits for deferred work that
/// has begun.
class HttpServer {
 public:
  virtual ~HttpServer() = default;
  /// With the port that was really bound: "http://127.0.0.1:7678".
  [[nodiscard]] virtual std::string url() const = 0;
};

/// Errors: `unavailable` when the address cannot be bound, `config_invalid` for certificate or key.
[[nodiscard]] Result<std::unique_ptr<HttpServer>> serve(const ServerOptions& options,
                                                        Handler handler);

}  // namespace postrider::admin
