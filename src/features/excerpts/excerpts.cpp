#include "features/excerpts/excerpts.hpp"

#include <algorithm>
#include <utility>

#include <postrider/outcome.hpp>

#include "base/utf8.hpp"
#include "features/common/statements.hpp"

namespace postrider::maintenance {
namespace {

using ExcerptWork = std::function<Result<void>(SqlSession&)>;

Result<void> with_excerpt_table(SagaStore& database, Deadline deadline, const ExcerptWork& work) {
  auto done = database.transact(deadline,
                                [&](const SagaTransaction& open) { return work(open.session()); });
  if (!done && done.error().code == ErrorCode::schema_mismatch) {
    done.error().message = "this database has no table for excerpts yet. Run `postrider migrate`.";
  }
  return done;
}

/// Runs a statement that deletes excerpts, and leaves no copy in SQLite's free pages.
Result<void> delete_excerpts(SagaStore& database, Deadline deadline, const ExcerptWork& work) {
  auto done = with_excerpt_table(database, deadline, [&](SqlSession& session) -> Result<void> {
    if (session.dialect() == SqlDialect::sqlite) {
      if (auto set = run(session, "overwrite_freed_pages"); !set) return set.error();
    }
    return work(session);
  });
  if (!done && done.error().code == ErrorCode::schema_mismatch) return {};
  return done;
}

std::string storable_text(std::string_view bytes) {
  bytes = bytes.substr(0, max_excerpt_bytes);
  std::string text;
  while (!bytes.empty()) {
    auto line = bytes.substr(0, bytes.find('\n'));
    bytes.remove_prefix(std::min(bytes.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    text += clean_text(line, line.size());
    if (!bytes.empty()) text += '\n';
  }
  return text;
}

class ExcerptPurger final : public Purger {
 public:
  ExcerptPurger(std::unique_ptr<Purger> inner, std::function<std::unique_ptr<SagaStore>()> connect)
      : inner_(std::move(inner)), connect_(std::move(connect)) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    auto slice = inner_->purge(request, who, deadline);
    if (!slice || request.kept != Kept::events || request.dry_run) return slice;
    has_purged_ = has_purged_ || slice->rows > 0;
    if (slice->more || !has_purged_) return slice;
    const auto deleted = delete_orphaned_excerpts(*connect_(), deadline);
    if (!deleted && deleted.error().code != ErrorCode::permission_denied) return deleted.error();
    has_purged_ = false;
    return slice;
  }

 private:
  std::unique_ptr<Purger> inner_;
  std::function<std::unique_ptr<SagaStore>()> connect_;
  bool has_purged_ = false;  ///< events, since the last orphans were deleted
};

}  // namespace

Result<void> store_excerpts(SagaStore& database, std::span<const Excerpt> excerpts,
                            Deadline deadline) {
  return delete_excerpts(database, deadline, [&](SqlSession& session) -> Result<void> {
    const auto now = database_time(session);
    if (!now) return now.error();
    for (const auto& excerpt : excerpts) {
      const auto seq = excerpt.event_seq.value();
      auto done = run(session, "excerpts_forget", {{":seq", seq}, {":route", excerpt.route}});
      if (!done) return done.error();
      done = run(session, "excerpts_add",
                 {{":seq", seq},
                  {":route", excerpt.route},
                  {":id", excerpt.event_id.value().to_string()},
                  {":now", *now},
                  {":code", excerpt.code},
                  {":excerpt", storable_text(excerpt.text)}});
      if (!done) return done.error();
    }
    return {};
  });
}

Result<std::vector<Excerpt>> read_excerpts(SagaStore& database, Seq seq, const EventId& id,
                                           Deadline deadline) {
  std::vector<Excerpt> excerpts;
  auto done = with_excerpt_table(database, deadline, [&](SqlSession& session) -> Result<void> {
    const auto found =
        run(session, "excerpts_of_event", {{":seq", seq.value()}, {":id", id.value().to_string()}},
            {SqlType::text, SqlType::time, SqlType::text, SqlType::text});
    if (!found) return found.error();
    for (const auto& row : found->rows) {
      excerpts.push_back({seq, id, text_of(row[0]), text_of(row[2]), text_of(row[3]),
                          std::get<Timestamp>(row[1])});
    }
    return {};
  });
  if (!done) return std::move(done).error();
  return excerpts;
}

Result<void> erase_excerpts(SagaStore& database, const ErasureFilter& filter, Seq after, Seq last,
                            Deadline deadline) {
  return delete_excerpts(database, deadline, [&](SqlSession& session) -> Result<void> {
    auto selection = erasure_selection(session, filter, after, last);
    if (!selection) return selection.error();
    const auto done = run(session, "excerpts_erase", std::move(selection).value());
    if (!done) return done.error();
    return {};
  });
}

Result<void> delete_orphaned_excerpts(SagaStore& database, Deadline deadline) {
  return delete_excerpts(database, deadline, [](SqlSession& session) -> Result<void> {
    if (const auto done = run(session, "excerpts_delete_orphans"); !done) return done.error();
    return {};
  });
}

std::unique_ptr<Purger> with_excerpt_retention(
    std::unique_ptr<Purger> purger, std::function<std::unique_ptr<SagaStore>()> connect) {
  return std::make_unique<ExcerptPurger>(std::move(purger), std::move(connect));
}

}  // namespace postrider::maintenance
