#pragma once
/// \file
/// What a daemon runs to notice losses. Ownership: each part borrows its session and its log.

#include <functional>
#include <memory>
#include <string_view>

#include <postrider/purger.hpp>
#include <postrider/store.hpp>

#include "observe/log.hpp"
#include "runtime/session/session.hpp"
#include "service/service.hpp"

namespace postrider::integrity {

/// What a process runs, which decides the work that it keeps witnesses of.
struct Engines {
  bool worker = false;
  bool receiver = false;
  bool relay = false;
};

/// Looks for emptied tables at the start and every ten minutes, and renews the witnesses.
[[nodiscard]] std::shared_ptr<service::Service> loss_watch_service(const runtime::Session& session,
                                                                   Engines engines,
                                                                   observe::Log& log);

/// Keeps a witness for the backlog of each route, and withdraws it before that event is settled.
[[nodiscard]] std::unique_ptr<Store> witnessing_backlogs(std::unique_ptr<Store> store,
                                                         const runtime::Session& session);

using OnKept = std::function<void(std::string_view advice)>;

/// Passes over the events that show a loss, or that its repair needs. It calls `on_kept` the first
/// time that it does so.
[[nodiscard]] std::unique_ptr<Purger> keeping_evidence(std::unique_ptr<Purger> purger,
                                                       const runtime::Session& session,
                                                       OnKept on_kept);

}  // namespace postrider::integrity
