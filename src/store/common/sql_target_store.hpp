#pragma once
/// \file
/// The `TargetStore` of databases whose queries bind by name and are read row by row.

#include <algorithm>
#include <utility>

#include <postrider/target_store.hpp>

namespace postrider::store {

/// `Dialect` has the type of the connection, the statements, the form of a time, and `find`.
template <class Dialect>
class SqlTargetStore final : public TargetStore {
 public:
  template <class... Arguments>
  explicit SqlTargetStore(Arguments... of_connection) : connection_(std::move(of_connection)...) {}

  Result<std::vector<TargetRecord>> find(const std::string& destination,
                                         std::span<const std::string> targets,
                                         std::optional<Timestamp> now, Deadline deadline) override {
    return select(now, deadline, [&](auto read) {
      return Dialect::find(connection_, destination, targets, read);
    });
  }

  Result<void> put(const TargetRecord& record, std::optional<Timestamp> now,
                   Deadline deadline) override {
    return connection_.write(deadline, [&]() -> Result<void> {
      const auto at = connection_.now(now);
      if (!at) return at.error();
      return write_record(record, *at);
    });
  }

  Result<std::vector<TargetRecord>> list(std::size_t limit, std::optional<Timestamp> now,
                                         Deadline deadline) override {
    return select(now, deadline, [&](auto read) {
      auto rows = connection_.query(Dialect::list);
      return read(rows.bind(":limit", static_cast<std::int64_t>(limit)));
    });
  }

  Result<bool> revive(const std::string& destination, const std::string& target,
                      const Operator& who, std::optional<Timestamp> now,
                      Deadline deadline) override {
    return connection_.write(deadline, [&]() -> Result<bool> {
      const auto at = connection_.now(now);
      if (!at) return at.error();
      auto row = connection_.query(Dialect::erase);
      row.bind(":destination", destination).bind(":target", target);
      if (auto erased = row.run(); !erased) return erased.error();
      if (connection_.changes() == 0) return false;
      auto line = connection_.query(Dialect::audit);
      line.bind(":now", Dialect::parameter(*at)).bind(":who", who.name).bind(":reason", who.reason);
      line.bind(":action", "target_revive").bind(":object", target).bind(":detail", destination);
      if (auto written = line.run(); !written) return written.error();
      return true;
    });
  }

  Result<milliseconds> reserve(const std::string& destination, const std::string& target,
                               milliseconds length, std::optional<Timestamp> now,
                               Deadline deadline) override {
    return connection_.write(deadline, [&]() -> Result<milliseconds> {
      const auto at = connection_.now(now);
      if (!at) return at.error();
      auto row = connection_.query(Dialect::reserve);
      row.bind(":destination", destination).bind(":target", target);
      row.bind(":now", Dialect::parameter(*at));
      if (auto locked = row.run(); !locked) return locked.error();
      auto free_at = *at;
      const auto found = Dialect::find(connection_, destination, {&target, 1}, [&](auto& rows) {
        for (rows.bind(":now", Dialect::parameter(*at)); rows.next();)
          free_at = std::max(free_at, Dialect::time(rows, 6).value_or(free_at));
        return rows.result();
      });
      if (!found) return found.error();
      const auto wait = std::chrono::ceil<milliseconds>(free_at - *at);
      const TargetRecord booked{destination, target, TargetState::throttled, "paced",
                                "",          "",     wait + length};
      if (auto written = write_record(booked, *at); !written) return written.error();
      return wait;
    });
  }

 private:
  Result<void> write_record(const TargetRecord& record, Timestamp now) {
    auto row = connection_.query(Dialect::put);
    row.bind(":destination", record.destination).bind(":target", record.target);
    row.bind(":state", to_string(record.state)).bind(":reason", record.reason);
    row.bind(":event_id", record.event_id).bind(":moved_to", record.moved_to);
    if (record.state == TargetState::throttled) {
      row.bind(":throttled_until", Dialect::parameter(now + record.remaining));
    }
    return row.bind(":since", Dialect::parameter(now)).run();
  }

  /// `ask` makes queries and gives each to the function that it is called with.
  template <class Ask>
  Result<std::vector<TargetRecord>> select(std::optional<Timestamp> now, Deadline deadline,
                                           Ask ask) {
    if (auto ready = connection_.ready(deadline); !ready) return ready.error();
    const auto at = connection_.now(now);
    if (!at) return at.error();
    std::vector<TargetRecord> records;
    const auto asked = ask([&](auto& rows) {
      rows.bind(":now", Dialect::parameter(*at));
      while (rows.next())
        records.push_back(record_of(rows, *at));
      return rows.result();
    });
    if (!asked) return asked.error();
    return records;
  }

  template <class Query>
  static TargetRecord record_of(const Query& row, Timestamp now) {
    return {.destination = row.text(0),
            .target = row.text(1),
            .state = parse_target_state(row.text(2)).value_or(TargetState::dead),
            .reason = row.text(3),
            .event_id = row.text(4),
            .moved_to = row.text(5),
            .remaining = std::chrono::ceil<milliseconds>(Dialect::time(row, 6).value_or(now) - now),
            .since = Dialect::time(row, 7).value_or(now)};
  }

  typename Dialect::Connection connection_;
};

}  // namespace postrider::store
