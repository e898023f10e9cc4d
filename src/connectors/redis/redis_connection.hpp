#pragma once
/// \file
/// One pipelined connection. hiredis connects and parses; reading and writing are done here,
/// because its own write raises SIGPIPE, its read cannot be woken, and its encoder spends a sprintf
/// on each word, a sixth of a draining relay's time.

#include <poll.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

#include "base/bell.hpp"
#include "connectors/common/server_url.hpp"
#include "connectors/redis/redis_tls.hpp"

struct redisContext;

namespace postrider::redis {

/// The words of one command, encoded as they are added. Source: RESP, bulk strings.
class Command {
 public:
  Command(std::initializer_list<std::string_view> words = {}) { add(words); }

  void add(std::initializer_list<std::string_view> words);
  /// Keeps its memory for the next command.
  void clear() noexcept;
  /// As an array, behind what `output` holds.
  void write_to(std::string& output) const;

 private:
  std::string encoded_;
  std::size_t words_ = 0;
};

struct Reply {
  enum class Kind : std::uint8_t { nil, text, integer, array, error };
  Kind kind = Kind::nil;
  std::string text;  ///< also of an error
  std::int64_t integer = 0;
  std::vector<Reply> elements;

  /// Nil when there is no such element, so that a reply of any shape can be walked safely.
  [[nodiscard]] const Reply& operator[](std::size_t index) const;
  /// The same for an array of alternating names and values.
  [[nodiscard]] const Reply& field(std::string_view name) const;
};

/// Thread safety: one thread at a time.
class Connection {
 public:
  /// Blocking: resolves the name without a deadline, then connects within `patience`.
  [[nodiscard]] static Result<Connection> open(const broker::ServerAddress& address,
                                               milliseconds patience);

  /// Encrypts the connection. The handshake is part of the first command's round trip.
  /// Requires: no command was appended yet.
  void use_tls(TlsSession session);

  [[nodiscard]] const broker::ServerAddress& address() const noexcept { return address_; }
  /// Whether the login has found a node of a cluster.
  [[nodiscard]] bool in_cluster() const noexcept { return in_cluster_; }
  void set_in_cluster() noexcept { in_cluster_ = true; }
  /// While this is set, ASKING precedes each command. Its replies are dropped.
  void set_asking(bool asking) noexcept { asking_ = asking; }

  /// Buffers a copy of `command`.
  void append(const Command& command);
  /// Writes what the socket takes, and returns what to wait for before the next `exchange`.
  [[nodiscard]] pollfd flush();

  /// Writes what the socket takes and appends the replies that have come, in the order of their
  /// commands and never more than those.
  ///
  /// Blocking: until the socket is ready, `bell` (may be null) rings or `patience` is over.
  /// Errors: the connection is finished; what was appended is valid.
  [[nodiscard]] Result<void> exchange(std::vector<Reply>& replies, const Bell* bell,
                                      milliseconds patience);

  /// One round trip. Requires: no reply is outstanding. Errors: an error reply is one, too.
  [[nodiscard]] Result<Reply> call(const Command& command, Deadline deadline);
  /// Like `call`, but an error reply is returned as a reply.
  [[nodiscard]] Result<Reply> round_trip(const Command& command, Deadline deadline);

 private:
  explicit Connection(redisContext* context);
  void write();
  [[nodiscard]] Result<void> read(std::vector<Reply>& replies);
  [[nodiscard]] Result<void> parse(std::string_view bytes, std::vector<Reply>& replies);

  std::unique_ptr<redisContext, void (*)(redisContext*)> context_;
  std::optional<TlsSession> tls_;
  std::string unencrypted_;      // commands that `tls_` has not taken yet
  std::string output_;           // bytes for the socket
  std::size_t written_ = 0;      // bytes of `output_`
  std::deque<bool> unanswered_;  // For each command, this says whether its reply is wanted.
  broker::ServerAddress address_;
  bool in_cluster_ = false;
  bool asking_ = false;
};

/// For a reply that did not come.
[[nodiscard]] Error timeout_error();

}  // namespace postrider::redis
