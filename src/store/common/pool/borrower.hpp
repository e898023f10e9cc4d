#pragma once
/// \file
/// Gives one connection object its physical connection: from a pool, or else one of its own.
///
/// Thread safety: one thread at a time.

#include <cstdint>
#include <memory>
#include <string>

#include <postrider/connection_pool.hpp>
#include <postrider/schema.hpp>

#include "store/common/pool/link_pool.hpp"

namespace postrider::store {

template <class StoreOptions>
[[nodiscard]] StoreOptions without_pool(StoreOptions options) {
  options.pool = nullptr;
  return options;
}

class Borrower {
 public:
  /// `pool` may be null. It keeps the first `probe` of each URL, which therefore must not own it.
  Borrower(ConnectionPool* pool, const std::string& url, OpenLink probe,
           const SchemaNames& names = {});
  ~Borrower() { close(false); }
  Borrower(const Borrower&) = delete;
  Borrower& operator=(const Borrower&) = delete;

  /// From now on, each connection is kept until it is closed. Requires: no transaction is open.
  void keep_session(Loan loan = Loan::session) noexcept { request_.loan = loan; }
  /// For a relay's store. It keeps a session unless the pool serves many stores, and says which.
  bool keep_session_for_leases() noexcept {
    request_.delivers = true;
    if (!pool_ || !pool_->serves_many_stores()) keep_session();
    return keeps_session();
  }
  /// From now on, connections are borrowed for each call again. Requires: none is borrowed.
  void stop_keeping_session() noexcept { request_.loan = Loan::ordinary; }
  [[nodiscard]] bool keeps_session() const noexcept {
    return !pool_ || request_.loan != Loan::ordinary;
  }
  /// Tells whether it keeps a connection that it could also borrow from a pool for each call.
  [[nodiscard]] bool keeps_pooled_session() const noexcept { return pool_ && keeps_session(); }
  [[nodiscard]] bool can_spare_listener() const { return !pool_ || pool_->can_spare_listener(); }
  /// It differs between all borrowers of a pool.
  [[nodiscard]] std::uint64_t id() const noexcept { return request_.borrower; }

  /// Closes the previous connection, if there is one, and returns another.
  [[nodiscard]] Result<Link*> borrow(const OpenLink& open, Deadline deadline);
  /// Requires: a connection is borrowed, and `keeps_session` is false.
  void give_back() noexcept;
  /// See `LinkPool::close`.
  void close(bool doubts_host) noexcept;

 private:
  std::shared_ptr<LinkPool> pool_;
  LinkRequest request_;
  Link* borrowed_ = nullptr;
  std::unique_ptr<Link> own_;
  std::size_t own_host_ = 0;
};

}  // namespace postrider::store
