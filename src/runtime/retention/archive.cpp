#include "runtime/retention/archive.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/timestamp_text.hpp"
#include "store/common/headers_codec.hpp"
#include "store/common/list_parameters.hpp"
#include "store/common/trimming_purger.hpp"
#include "values/event_line.hpp"

namespace postrider::maintenance {
namespace {

constexpr std::size_t most_slice_bytes = 16U << 20U;  // and the one payload that exceeds them

struct ExpiredEvents {
  std::vector<std::shared_ptr<const Event>> events;
  PurgeSlice slice;
  std::vector<std::int64_t> jobs = {};  ///< These only carry a job's payload, and are not archived.
};

struct ArchivedRow {
  Event event;
  std::string id;
  Aggregate aggregate;
  std::string payload_bytes;
  std::optional<std::string> headers;
  std::optional<Timestamp> erased_at;
};

auto archived_columns(ArchivedRow& row) {
  auto& event = row.event;
  return std::tie(row.id, row.aggregate.type, row.aggregate.id, event.type, event.payload,
                  row.payload_bytes, event.content_type, row.headers, event.aggregate_version,
                  event.created_at, event.available_at, event.seq, row.erased_at);
}

/// Null for a row that is no valid event.
std::shared_ptr<Event> archived_event(ArchivedRow row) {
  const auto id = Uuid::parse(row.id);
  const auto headers = store::decode_headers(row.headers.value_or("{}"));
  if (!id || !headers) return nullptr;

  auto event = std::make_shared<Event>(std::move(row.event));
  event->id = EventId(*id);
  if (!row.aggregate.type.empty()) event->aggregate = row.aggregate;
  event->payload += row.payload_bytes;  // At most one is set.
  event->headers = *headers;
  return event;
}

Result<ExpiredEvents> read_expired(Tables& tables, const PurgeRequest& request, std::size_t limit) {
  const auto now = tables.now();
  if (!now) return now.error();
  const auto before = request.now.value_or(*now) - request.older_than;
  const auto found =
      tables.select<Seq, Timestamp, std::optional<Timestamp>, std::size_t, std::int64_t, bool>(
          "archive_slice", {{":before", before},
                            {":after", request.after.value()},
                            {":limit", static_cast<std::int64_t>(limit)}});
  if (!found) return found.error();
  ExpiredEvents expired{{}, {0, request.after, false}};
  std::size_t bytes = 0;
  bool any_old = false;
  std::vector<std::int64_t> wanted;
  for (const auto& [seq, created_at, routed, size, open_deliveries, is_job] : *found) {
    if (bytes >= most_slice_bytes) break;
    expired.slice.last = seq;
    const auto routed_at = routed.value_or(Timestamp::max());
    any_old |= std::min(created_at, routed_at) <= before;
    if (routed_at > before || open_deliveries > 0) continue;
    if (is_job) {
      expired.jobs.push_back(seq.value());
      continue;
    }
    bytes += size;
    wanted.push_back(seq.value());
  }
  expired.slice.more = bytes >= most_slice_bytes || (any_old && found->size() == limit);
  if (wanted.empty()) return expired;
  auto rows =
      POSTRIDER_TRY(tables.select("archive_read", {store::seq_list(wanted)}, archived_columns));
  for (auto& row : rows) {
    const auto erased_at = row.erased_at ? timestamp_text(*row.erased_at) : std::string();
    auto event = archived_event(std::move(row));
    if (event == nullptr) continue;
    event->headers.insert_or_assign(std::string(erased_at_pseudo_header), erased_at);
    expired.events.push_back(std::move(event));
  }
  return expired;
}

// By their numbers and not by their age: what was not archived must not be deleted.
Result<std::int64_t> delete_events(Tables& tables, const std::vector<std::int64_t>& seqs,
                                   const std::optional<Operator>& who) {
  const SqlParameters events{store::seq_list(seqs)};
  POSTRIDER_TRY(tables.execute_queued("archive_delete_deliveries", events));
  const auto deleted = POSTRIDER_TRY(tables.execute("archive_delete_events", events));
  if (!who || deleted == 0) return deleted;
  const auto detail = fmt::format("{} events, archived", deleted);
  if (auto done = tables.audit(*who, "purge", "events", detail); !done) return done.error();
  return deleted;
}

class ArchivingPurger final : public Purger {
 public:
  ArchivingPurger(std::unique_ptr<Purger> plain, std::unique_ptr<Database> database,
                  std::unique_ptr<Publisher> archive)
      : plain_(std::move(plain)), database_(std::move(database)), archive_(std::move(archive)) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    if (request.kept != Kept::events || request.dry_run)
      return plain_->purge(request, who, deadline);
    if (auto checked = check(request); !checked) return checked.error();
    auto expired = transact(*database_, deadline, [&](Tables& tables) {
      return read_expired(tables, request, std::min(request.rows, archive_->traits().window));
    });
    if (!expired) return expired.error();
    auto& finished = expired->jobs;
    if (!expired->events.empty()) {
      const auto archived = write(expired->events, deadline);
      archive_->close(deadline);
      if (!archived) return archived.error();
      for (const auto seq : *archived)
        finished.push_back(seq.value());
    }
    if (finished.empty()) return expired->slice;
    const auto deleted = transact(
        *database_, deadline, [&](Tables& tables) { return delete_events(tables, finished, who); });
    if (!deleted) return deleted.error();
    expired->slice.rows = *deleted;
    if (auto* const trimming = dynamic_cast<store::TrimmingPurger*>(plain_.get()))
      trimming->trim_after(request, expired->slice, deadline);
    return expired->slice;
  }

 private:
  static Error failure(std::string_view why) {
    return {ErrorCode::unavailable, Disposition::retry,
            fmt::format("events are kept, because the archive cannot be written: {}", why),
            "archive", ""};
  }

  /// Those that were confirmed.
  Result<std::vector<Seq>> write(const std::vector<std::shared_ptr<const Event>>& events,
                                 Deadline deadline) {
    std::vector<Message> messages;
    std::map<AttemptId, Seq> unanswered;
    for (const auto& event : events) {
      messages.push_back({AttemptId(++attempts_), event, {}, deadline.remaining()});
      unanswered[messages.back().attempt] = event->seq;
    }
    if (auto sent = archive_->submit(messages, deadline); !sent)
      return failure(sent.error().message);
    std::vector<Seq> confirmed;
    while (!unanswered.empty()) {
      if (deadline.passed()) return failure("it does not answer. Check its disk.");
      for (const auto& [attempt, outcome] : archive_->poll(deadline)) {
        if (outcome.kind == OutcomeKind::confirmed) {
          confirmed.push_back(unanswered.at(attempt));
        } else if (outcome.kind != OutcomeKind::rejected) {
          return failure(outcome.detail);
        }
        unanswered.erase(attempt);
      }
    }
    return confirmed;
  }

  const std::unique_ptr<Purger> plain_;
  const std::unique_ptr<Database> database_;
  const std::unique_ptr<Publisher> archive_;
  std::uint64_t attempts_ = 0;
};

}  // namespace

Result<std::shared_ptr<Event>> read_stored_event(Database& database, Seq seq, Deadline deadline) {
  return transact(database, deadline, [&](Tables& tables) -> Result<std::shared_ptr<Event>> {
    const auto one = store::seq_list(std::vector{seq.value()});
    auto rows = POSTRIDER_TRY(tables.select("archive_read", {one}, archived_columns));
    return rows.empty() ? nullptr : archived_event(std::move(rows.front()));
  });
}

std::unique_ptr<Purger> make_archiving_purger(std::unique_ptr<Purger> plain,
                                              std::unique_ptr<Database> database,
                                              std::unique_ptr<Publisher> archive) {
  return std::make_unique<ArchivingPurger>(std::move(plain), std::move(database),
                                           std::move(archive));
}

}  // namespace postrider::maintenance
