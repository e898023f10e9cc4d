#pragma once
/// \file
/// One connection that follows the binary log from its present end, through any rotation. It keeps
/// no position, and the server retains nothing for it.
///
/// Thread safety: one thread at a time, except for `interrupt`.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/descriptor.hpp"
#include "store/mariadb/connection/mariadb_connection.hpp"

namespace postrider::store::mariadb {

class BinlogStream {
 public:
  /// A larger record ends the stream. Only one huge row or compressed transaction makes one.
  static constexpr std::size_t max_record_bytes = std::size_t{8} << 20U;

  explicit BinlogStream(MariadbOptions options);

  /// Connects, and returns once the server has begun to send. Call it once. Afterwards the stream
  /// ends if the server is silent for `silence_timeout`.
  ///
  /// Errors: `unsupported` if the server does not log this database, and `permission_denied`.
  Result<void> open(milliseconds silence_timeout, Deadline deadline);

  // The following functions require that `open` has succeeded.

  /// Waits for the next record or heartbeat, which is valid until the next call. An error is final.
  Result<std::string_view> next();
  /// Ends the stream from any thread, also while `next` waits.
  void interrupt() const noexcept;
  [[nodiscard]] const std::string& database() const noexcept { return database_; }

 private:
  struct Position {
    std::string file;
    std::int64_t offset = 0;
  };

  Result<Position> find_end();
  Result<void> request_from(const Position& position);
  void limit_silence(milliseconds timeout);
  [[nodiscard]] Error last_error() const;

  MariadbConnection connection_;
  Descriptor socket_;  ///< A duplicate, because the library closes its own after an error.
  std::string database_;
};

}  // namespace postrider::store::mariadb
