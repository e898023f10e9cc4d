#include "features/retention/archive.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "features/common/statements.hpp"
#include "store/common/headers_codec.hpp"

namespace postrider::maintenance {
namespace {

constexpr std::size_t most_slice_bytes = 16U << 20U;  // and the one payload that exceeds them

struct ExpiredEvents {
  std::vector<std::shared_ptr<const Event>> events;
  PurgeSlice slice;
};

/// Null for a row that is gone or is no valid event.
Result<std::shared_ptr<Event>> read_event(SqlSession& session, Seq seq) {
  std::vector columns(8, SqlType::text);
  columns.insert(columns.end(), {SqlType::integer, SqlType::time, SqlType::time});
  const auto found = run(session, "archive_read", {{":seq", seq.value()}}, columns);
  if (!found) return found.error();
  if (found->rows.empty()) return std::shared_ptr<Event>();
  const auto& row = found->rows.front();
  const auto id = Uuid::parse(text_of(row[0]));
  const auto headers = store::decode_headers(nullable<std::string>(row[7]).value_or("{}"));
  if (!id || !headers) return std::shared_ptr<Event>();
  auto event = std::make_shared<Event>();
  event->seq = seq;
  event->id = EventId(*id);
  if (!text_of(row[1]).empty()) event->aggregate = Aggregate{text_of(row[1]), text_of(row[2])};
  event->type = text_of(row[3]);
  event->payload = text_of(row[4]) + text_of(row[5]);  // At most one is set.
  event->content_type = text_of(row[6]);
  event->headers = *headers;
  event->aggregate_version = nullable<std::int64_t>(row[8]);
  event->created_at = std::get<Timestamp>(row[9]);
  event->available_at = nullable<Timestamp>(row[10]);
  return event;
}

Result<ExpiredEvents> read_expired(SqlSession& session, const PurgeRequest& request,
                                   std::size_t limit) {
  const auto now = database_time(session);
  if (!now) return now.error();
  const auto before = request.now.value_or(*now) - request.older_than;
  const auto found = run(session, "archive_slice",
                         {{":before", before},
                          {":after", request.after.value()},
                          {":limit", static_cast<std::int64_t>(limit)}},
                         {SqlType::integer, SqlType::time, SqlType::time, SqlType::integer});
  if (!found) return found.error();
  ExpiredEvents expired{{}, {0, request.after, false}};
  std::size_t bytes = 0;
  bool any_old = false;
  for (const auto& row : found->rows) {
    if (bytes >= most_slice_bytes) break;
    expired.slice.last = Seq(std::get<std::int64_t>(row[0]));
    const auto routed_at = nullable<Timestamp>(row[2]).value_or(Timestamp::max());
    any_old |= std::min(std::get<Timestamp>(row[1]), routed_at) <= before;
    if (routed_at > before || std::get<std::int64_t>(row[3]) > 0) continue;
    const auto event = read_event(session, expired.slice.last);
    if (!event) return event.error();
    if (*event == nullptr) continue;
    bytes += (*event)->payload.size();
    expired.events.push_back(*event);
  }
  expired.slice.more = bytes >= most_slice_bytes || (any_old && found->rows.size() == limit);
  return expired;
}

// By their numbers and not by their age: what was not archived must not be deleted.
Result<std::int64_t> delete_events(SqlSession& session, const std::vector<Seq>& seqs,
                                   const std::optional<Operator>& who) {
  std::int64_t deleted = 0;
  for (const auto seq : seqs) {
    const std::vector<SqlParameter> event{{":seq", seq.value()}};
    if (auto done = run(session, "archive_delete_deliveries", event); !done) return done.error();
    const auto done = run(session, "archive_delete_event", event);
    if (!done) return done.error();
    deleted += done->affected;
  }
  if (!who || deleted == 0) return deleted;
  const auto detail = fmt::format("{} events, archived", deleted);
  if (auto done = write_audit(session, *who, "purge", "events", detail); !done) return done.error();
  return deleted;
}

class ArchivingPurger final : public Purger {
 public:
  ArchivingPurger(std::unique_ptr<Purger> plain, std::unique_ptr<SagaStore> database,
                  std::unique_ptr<Publisher> archive)
      : plain_(std::move(plain)), database_(std::move(database)), archive_(std::move(archive)) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    if (request.kept != Kept::events || request.dry_run)
      return plain_->purge(request, who, deadline);
    if (auto checked = check(request); !checked) return checked.error();
    auto expired = in_transaction<ExpiredEvents>(*database_, deadline, [&](SqlSession& session) {
      return read_expired(session, request, std::min(request.rows, archive_->traits().window));
    });
    if (!expired) return expired.error();
    if (expired->events.empty()) return expired->slice;
    const auto archived = write(expired->events, deadline);
    archive_->close(deadline);
    if (!archived) return archived.error();
    const auto deleted = in_transaction<std::int64_t>(*database_, deadline, [&](auto& session) {
      return delete_events(session, *archived, who);
    });
    if (!deleted) return deleted.error();
    expired->slice.rows = *deleted;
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
  const std::unique_ptr<SagaStore> database_;
  const std::unique_ptr<Publisher> archive_;
  std::uint64_t attempts_ = 0;
};

}  // namespace

Result<std::shared_ptr<Event>> read_stored_event(SagaStore& database, Seq seq, Deadline deadline) {
  return in_transaction<std::shared_ptr<Event>>(
      database, deadline, [&](SqlSession& session) { return read_event(session, seq); });
}

std::unique_ptr<Purger> make_archiving_purger(std::unique_ptr<Purger> plain,
                                              std::unique_ptr<SagaStore> database,
                                              std::unique_ptr<Publisher> archive) {
  return std::make_unique<ArchivingPurger>(std::move(plain), std::move(database),
                                           std::move(archive));
}

}  // namespace postrider::maintenance
