#include "runtime/excerpts/excerpts.hpp"

#include <algorithm>
#include <utility>

#include <postrider/outcome.hpp>

#include "base/utf8.hpp"

namespace postrider::maintenance {
namespace {

auto excerpt_columns(Excerpt& row) {
  return std::tie(row.route, row.failed_at, row.code, row.text);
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
  ExcerptPurger(std::unique_ptr<Purger> inner, std::function<std::unique_ptr<Database>()> connect)
      : inner_(std::move(inner)), connect_(std::move(connect)) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    auto slice = inner_->purge(request, who, deadline);
    if (!slice || request.kept != Kept::events || request.dry_run) return slice;
    has_purged_ = has_purged_ || slice->rows > 0;
    if (slice->more || !has_purged_) return slice;
    POSTRIDER_TRY(delete_orphaned_excerpts(*connect_(), deadline));
    has_purged_ = false;
    return slice;
  }

 private:
  std::unique_ptr<Purger> inner_;
  std::function<std::unique_ptr<Database>()> connect_;
  bool has_purged_ = false;  ///< events, since the last orphans were deleted
};

}  // namespace

Result<void> store_excerpts(Database& database, std::span<const Excerpt> excerpts,
                            Deadline deadline) {
  return transact(database, deadline, [&](Tables& tables) -> Result<void> {
    const auto now = POSTRIDER_TRY(tables.now());
    for (const auto& excerpt : excerpts) {
      const auto seq = excerpt.event_seq.value();
      POSTRIDER_TRY(
          tables.execute_queued("excerpts_forget", {{":seq", seq}, {":route", excerpt.route}}));
      POSTRIDER_TRY(
          tables.execute_queued("excerpts_add", {{":seq", seq},
                                                 {":route", excerpt.route},
                                                 {":id", excerpt.event_id.value().to_string()},
                                                 {":now", now},
                                                 {":code", excerpt.code},
                                                 {":excerpt", storable_text(excerpt.text)}}));
    }
    return {};
  });
}

Result<std::vector<Excerpt>> read_excerpts(Database& database, Seq seq, const EventId& id,
                                           Deadline deadline) {
  return transact(database, deadline, [&](Tables& tables) {
    return tables.select("excerpts_of_event",
                         {{":seq", seq.value()}, {":id", id.value().to_string()}}, excerpt_columns);
  });
}

Result<void> delete_orphaned_excerpts(Database& database, Deadline deadline) {
  return transact(database, deadline, [](Tables& tables) -> Result<void> {
    POSTRIDER_TRY(tables.execute("excerpts_delete_orphans"));
    return {};
  });
}

std::unique_ptr<Purger> with_excerpt_retention(std::unique_ptr<Purger> purger,
                                               std::function<std::unique_ptr<Database>()> connect) {
  return std::make_unique<ExcerptPurger>(std::move(purger), std::move(connect));
}

}  // namespace postrider::maintenance
