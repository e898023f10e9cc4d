#pragma once
/// \file
/// Who owns which partitions. The callers of `take_leases` and `release_leases` hold the write
/// transaction.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>

#include <postrider/store.hpp>

#include "store/mariadb/connection/mariadb_connection.hpp"

namespace postrider::store::mariadb {

/// How much a renewal writes. Each changed row goes into the binary log twice.
enum class Renewal : std::uint8_t {
  all_rows,
  one_row,  ///< Requires: this session has renewed all rows before.
  /// As `one_row`, but the lease is made half as long again, and left alone while that suffices.
  seldom
};

/// `session_lock` is the key of the lock that this session holds, if it holds one.
[[nodiscard]] Result<LeaseGrant> take_leases(MariadbConnection& connection,
                                             const LeaseRequest& request,
                                             std::optional<std::int32_t> session_lock,
                                             Renewal renewal);

/// Does the same in two statements that need no transaction. Returns nothing if the relay's
/// partitions change, which takes `take_leases`.
[[nodiscard]] Result<std::optional<LeaseGrant>> renew_leases(
    MariadbConnection& connection, const LeaseRequest& request,
    std::optional<std::int32_t> session_lock, Renewal renewal);

/// Releases those of the leases whose tokens are current, in one statement. Requires: there is one.
[[nodiscard]] Result<void> release_leases(MariadbConnection& connection,
                                          std::span<const Lease> leases);

[[nodiscard]] std::unique_ptr<LeaseRenewer> make_renewer(MariadbOptions options);

}  // namespace postrider::store::mariadb
