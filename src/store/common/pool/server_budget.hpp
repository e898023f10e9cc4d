#pragma once
/// \file
/// Divides a process's connections to one server among the pools of its URLs.
///
/// A connection cannot change its database, so a pool gets one only when another closes one. The
/// largest pool gives way at once. A pool's last connection goes only to a caller that has waited
/// for a while, because every turn costs the server a login and new plans.
///
/// Thread safety: hold `mutex` for every call. It is also the mutex of each pool. No clock is read.

#include <cstddef>
#include <cstdint>
#include <limits>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <postrider/connection_pool.hpp>

#include "base/mutex.hpp"
#include "store/common/pool/link.hpp"

namespace postrider::store {

class ServerBudget {
 public:
  /// A connection that its pool could close. The least one goes first.
  struct Offer {
    bool is_lent = false;
    bool is_busy = false;  ///< It was lent for most of its life.
    Instant opened_at;

    friend bool operator<(const Offer& left, const Offer& right);
  };

  struct Usage {
    std::size_t shared = 0;  ///< It includes those that are being opened.
    std::size_t sessions = 0;
    std::size_t stuck = 0;  ///< shared ones that were lent long ago
    std::optional<Offer> offer = {};
  };

  class Pool {
   public:
    virtual ~Pool() = default;
    [[nodiscard]] virtual Usage usage(Instant now) const = 0;
    /// Closes the connection that it offers. One that is lent is closed when it comes back.
    virtual void give_way(Instant now) = 0;

    std::string user;
  };

  /// A caller's wish to open a connection.
  struct Request {
    Pool* pool = nullptr;
    Instant due_at;  ///< From then on, it may take another pool's last connection.
    Condition* first_in_line = nullptr;
    bool is_in_line = false;
  };

  /// With `PoolScope::url`, the result is not shared and allows everything.
  [[nodiscard]] static std::shared_ptr<ServerBudget> of(const std::string& url,
                                                        const PoolOptions& options);
  explicit ServerBudget(const PoolOptions& options) : options_(options) {}

  void add(Pool& pool) { pools_.push_back(&pool); }
  void remove(Pool& pool) { std::erase(pools_, &pool); }

  /// Makes room for one connection if it can. A request that cannot do without it joins a line, and
  /// must be repeated. End each request with `withdraw`.
  [[nodiscard]] bool admit(Request& request, Instant now);
  void withdraw(Request& request);
  [[nodiscard]] bool is_behind(const Request& request) const {
    return request.is_in_line && line_.front() != &request;
  }
  /// Listeners never give way, so they get at most half of the connections.
  [[nodiscard]] bool allows_listener(Instant now) const;
  /// Returns whether every pool could keep a listener and still have enough for its work. A
  /// listener that nobody has configured asks this regularly, and closes if the answer is no.
  [[nodiscard]] bool can_spare_listeners(Instant now) const;

  /// Both adapt the limit to what the server can spare, and close connections above it. The new
  /// connection must already count in its pool's usage, or be a check.
  void on_connected(const ServerFacts& server, Instant now);
  void on_failed(const Error& error, Instant now);
  /// One connection is kept free for the checks of all pools. Returns false while it is in use.
  [[nodiscard]] bool begin_check();
  void end_check() { is_checking_ = false; }
  /// Returns true once, after a pool has first lost its last connection.
  [[nodiscard]] bool take_first_turn();

  Mutex mutex;

 private:
  [[nodiscard]] Usage total(Instant now) const;
  [[nodiscard]] std::size_t limit() const;
  [[nodiscard]] std::size_t max_shared(const Usage& all) const;
  bool close_one(std::size_t least_size, Instant now);
  void shrink(Instant now);
  void set_room(LimitOf limit_of, std::int64_t free, Instant now);
  void enqueue(Request& request);

  const PoolOptions options_;
  std::vector<Pool*> pools_;
  std::list<Request*> line_;  ///< by `due_at`
  std::size_t spared_by_server_ = std::numeric_limits<std::size_t>::max();
  bool is_checking_ = false;
  bool takes_turns_ = false;
  bool has_told_of_turns_ = false;
};

/// Returns the hosts and ports of a URL, or of libpq's `key=value` form.
[[nodiscard]] std::string server_of_url(const std::string& url);
[[nodiscard]] std::string user_of_url(const std::string& url);

}  // namespace postrider::store
