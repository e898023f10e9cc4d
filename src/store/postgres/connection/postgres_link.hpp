#pragma once
/// \file
/// A physical connection to PostgreSQL, and the state of its session.

#include <libpq-fe.h>
#include <poll.h>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "store/common/pool/link.hpp"
#include "store/postgres/connection/postgres_session_setup.hpp"
#include "store/postgres/connection/postgres_socket.hpp"

namespace postrider::store::postgres {

struct PostgresLink final : Link {
  explicit PostgresLink(ConnectionHandle connected) : handle(std::move(connected)) {}

  [[nodiscard]] int socket() const override { return PQsocket(handle.get()); }

  [[nodiscard]] bool is_closed_by_server() override {
    pollfd waiting{socket(), POLLIN, 0};
    while (PQstatus(handle.get()) != CONNECTION_BAD && ::poll(&waiting, 1, 0) > 0) {
      if (PQconsumeInput(handle.get()) == 0) return true;
      static_cast<void>(PQisBusy(handle.get()));  // Takes up what was read.
    }
    return PQstatus(handle.get()) == CONNECTION_BAD;
  }

  /// A prepared statement is bound to its tables, and its plan to the planner's settings. So each
  /// combination of them has its own prefix for the names of statements.
  [[nodiscard]] const std::string& name_prefix(const SchemaNames& names, bool tuned) {
    const auto next = prefixes.empty() ? std::string() : std::to_string(prefixes.size());
    return prefixes.try_emplace({names.schema + '.' + names.prefix, tuned}, next).first->second;
  }

  /// Only closing the connection frees what the server has cached for a store that has moved on.
  /// Some texts are built at run time, so the statements of one store could also grow for ever.
  [[nodiscard]] bool caches_too_much() const {
    return former_stores > 4 + stores / 4 || prepared.size() > 2000 + 60 * stores;
  }

  ConnectionHandle handle;
  SessionSetup setup;
  bool is_tuned = false;  ///< by session_tune
  std::optional<bool> pooler_keeps_session;
  std::set<std::string> prepared;
  std::map<std::pair<std::string, bool>, std::string> prefixes;
};

}  // namespace postrider::store::postgres
