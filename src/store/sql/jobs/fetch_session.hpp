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

/// The texts of a fetch's statements depend on this.
struct FetchForm {
  bool for_broker = false;
  bool has_halt_index = true;
};

[[nodiscard]] std::vector<Placeholder> fetch_words(bool for_broker, bool has_halt_index = true);

/// Some statements in each `FetchForm`. A form is made when it is first needed.
/// Ownership: borrows the statements. Thread safety: any thread.
template <class Statements>
class FetchTexts {
 public:
  explicit FetchTexts(const Statements& statements) : statements_(statements) {}

  [[nodiscard]] const DialectTexts& in(FetchForm form) {
    auto& kept = forms_.at((form.for_broker ? 2U : 0U) + (form.has_halt_index ? 1U : 0U));
    std::call_once(kept.made, [&] {
      kept.texts.emplace(statements_, fetch_words(form.for_broker, form.has_halt_index));
    });
    return *kept.texts;
  }

 private:
  struct Kept {
    std::once_flag made;
    std::optional<DialectTexts> texts;
  };

  const Statements& statements_;
  std::array<Kept, 4> forms_;
};

/// Ownership: borrows the session.
class FetchSession final : public Session {
 public:
  FetchSession(Session& session, FetchForm form) : session_(session), form_(form) {}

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
  FetchForm form_;
};

[[nodiscard]] inline std::int64_t as_limit(std::size_t count) {
  return static_cast<std::int64_t>(count);
}

}  // namespace postrider::store::jobs
