#pragma once
/// \file
/// The handlers of events: those of messages and commands, and the orchestrator of sagas.
///
/// Events of the app's own outbox reach them as jobs. All replicas thereby share the work, and a
/// slow handler does not delay the relay. Events of a broker reach them through a receiver.

#include <atomic>
#include <map>
#include <postrider/saga.hpp>
#include <set>
#include <string>
#include <vector>
#include "application/handler_connections.hpp"
#include "application/shared_transactions.hpp"
#include "runtime/receiver/detached_inbox.hpp"

namespace postrider::app_parts {

inline constexpr const char* unnamed_app = "app";

/// Thread safety: the const functions from any thread, after the last change.
class Subscriptions {
 public:
  /// Ownership: borrows all three.
  Subscriptions(HandlerConnections& connections, SharedTransactions& of_jobs,
                const runtime::Session& session);
  /// Takes the handlers of an app for one of its stores.
  void copy_handlers(const Subscriptions& all);

  void add_message(const std::string& type, Effect effect);
  void add_command(const std::string& type, Effect effect);
  /// The replies to a saga that is a function come from the outbox as well as from a broker.
  void add_reply(const std::string& type, Effect effect);
  void add_saga(SagaDefinition definition);

  /// It names the queue and the routes, so that another service's app does not take these jobs.
  [[nodiscard]] std::string name() const { return replaces_unnamed_ ? unnamed_app : name_; }
  /// It then uses the queue, the routes and the receipts of the unnamed app, so that replicas
  /// with and without the name can run together. Thread safety: any thread.
  void replace_unnamed() { replaces_unnamed_ = true; }
  [[nodiscard]] std::string message_job() const { return name() + ".message"; }
  [[nodiscard]] std::string saga_job() const { return name() + ".saga"; }
  [[nodiscard]] bool empty() const {
    return messages_.empty() && commands_.empty() && saga_events_.empty();
  }
  /// With a broker, only what the app's own sagas need is taken from the outbox.
  [[nodiscard]] std::vector<Route> routes(bool has_broker) const;
  /// These two run the jobs of those routes.
  [[nodiscard]] JobOutcome run_message(const Event& event) const;
  [[nodiscard]] JobOutcome run_saga(const Event& event) const;
  [[nodiscard]] Result<JobOutcome> receive(const receive::Delivery& delivery,
                                           SharedTransactions& shared) const;

 private:
  using Effects = std::map<std::string, Effect>;

  void add(Effects& effects, const std::string& type, Effect effect) const;
  [[nodiscard]] static Result<JobOutcome> apply_with_receipt(const Effect& effect,
                                                             const Event& event,
                                                             const receive::Delivery& delivery,
                                                             SharedTransactions& shared);
  [[nodiscard]] Route route_for(const std::string& job, const std::set<std::string>& types) const;
  [[nodiscard]] const Effect* message_handler(const std::string& type) const;
  [[nodiscard]] const Effect* saga_handler(const std::string& type) const;

  HandlerConnections& connections_;
  SharedTransactions& of_jobs_;
  const runtime::Session& session_;
  const config::ReceiveSettings settings_;
  const std::string name_;
  std::atomic<bool> replaces_unnamed_ = false;
  Effects messages_;
  Effects commands_;
  Sagas sagas_;
  Effect orchestrator_;
  std::set<std::string> saga_events_;  ///< types, and prefixes that end in "*"
};

}  // namespace postrider::app_parts
