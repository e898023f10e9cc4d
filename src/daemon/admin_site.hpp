#pragma once
/// \file
/// Everything that the admin server answers under one configuration.

#include <memory>
#include <utility>

#include "admin/access.hpp"
#include "cli/api_endpoints.hpp"
#include "daemon/monitor.hpp"

namespace postrider::cli {

/// Ownership: borrows the monitor; deferred replies keep the site alive over a reload.
/// Thread safety: `reply` from one thread at a time.
class AdminSite : public std::enable_shared_from_this<AdminSite> {
 public:
  AdminSite(Session session, admin::AccessControl access, Monitor& monitor)
      : session_(std::move(session)), access_(std::move(access)), monitor_(monitor) {}

  [[nodiscard]] admin::Reply reply(const admin::Request& request);
  [[nodiscard]] const Session& session() const { return session_; }
  [[nodiscard]] const config::Settings& settings() const { return session_.settings(); }

 private:
  /// `store` is null for a request about all of many stores.
  admin::Reply dispatch(const Endpoint& endpoint, const admin::Request& request,
                        const admin::Principal& principal, const Monitor::Store& store);
  admin::Response command(const Endpoint& endpoint, const admin::Request& request,
                          const admin::Principal& principal, StoreMonitor* store) const;

  const Session session_;
  admin::AccessControl access_;
  Monitor& monitor_;
};

}  // namespace postrider::cli
