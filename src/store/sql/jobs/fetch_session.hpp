#pragma once
/// \file
/// Runs the statements of fetch.sql, which are written once for queues and broker routes.

#include <array>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "store/common/finders/lane_reads.hpp"
#include "store/sql/connection.hpp"

namespace postrider::store::jobs {

[[nodiscard]] std::vector<Placeholder> fetch_words(bool for_broker);

/// Some statements for queues and for broker routes. Each form is made when it is first needed.
/// Ownership: borrows the statements. Thread safety: any thread.
template <class Statements>
class FetchTexts {
 public:
  explicit FetchTexts(const Statements& statements) : statements_(statements) {}

  [[nodiscard]] const DialectTexts& in(bool for_broker) {
    auto& kept = forms_.at(for_broker ? 1 : 0);
    std::call_once(kept.made, [&] { kept.texts.emplace(statements_, fetch_words(for_broker)); });
    return *kept.texts;
  }

 private:
  struct Kept {
    std::once_flag made;
    std::optional<DialectTexts> texts;
  };

  const Statements& statements_;
  std::array<Kept, 2> forms_;
};

/// Ownership: borrows the session.
class FetchSession final : public Session {
 public:
  FetchSession(Session& session, bool for_broker) : session_(session), for_broker_(for_broker) {}

  /// Binds the parameters of the piece `due_from_place`.
  void bind_lane(Query& rows, const JobLane& lane, const JobPlace& from, Timestamp now) const;

  [[nodiscard]] Dialect dialect() const override { return session_.dialect(); }
  [[nodiscard]] const SchemaNames& names() const override { return session_.names(); }
  std::unique_ptr<Query> prepare(std::string_view name, std::string_view sql) override {
    return session_.prepare(name, sql);
  }
  [[nodiscard]] std::int64_t changes() const override { return session_.changes(); }
  Result<void> insert_events(std::span<const NewEvent> events,
                             std::span<const EventId> ids) override {
    return session_.insert_events(events, ids);
  }

 private:
  [[nodiscard]] const DialectTexts& statements() const override;

  Session& session_;
  bool for_broker_;
};

[[nodiscard]] inline std::int64_t as_limit(std::size_t count) {
  return static_cast<std::int64_t>(count);
}

}  // namespace postrider::store::jobs
