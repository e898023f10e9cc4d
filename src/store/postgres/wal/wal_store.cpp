// WAL mode: a store that takes new events from logical replication, around one that reads the
// table. docs/internals/reading.md has the reasons.
//
//              attached                  table read to its end
//   polling ─────────────▶ catching up ─────────────────────────▶ streaming
//    ▲   │                      ▲                                   │   │
//    │   │                      └──────── every wal_sweep ──────────┘   │
//    └───┼─────────────────────── the stream fails ─────────────────────┘
//        └─▶ slot lost: polling, until an operator creates a new slot
//
// Only reads of the table move the mark, so no fault of the stream can lose an event. Both yield
// each aggregate in order and without gaps, so they can take turns; the ledger keeps one from
// repeating what the other has handed out.
#include <algorithm>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/mutex.hpp"
#include "store/postgres/connection/postgres_conninfo.hpp"
#include "store/postgres/outbox/postgres_store.hpp"
#include "store/postgres/wal/wal_claim.hpp"
#include "store/postgres/wal/wal_slot.hpp"
#include "store/postgres/wal/wal_stream.hpp"

namespace postrider::store::postgres {
namespace {

/// The way from the store's and the stream's threads to a relay, while it loops.
class WalWaker final : public Waker {
 public:
  void start(std::function<void()> wake, Observer& observer) override {
    const MutexLock lock(mutex_);
    wake_ = std::move(wake);
    observer_ = &observer;
  }
  void stop() override {
    const MutexLock lock(mutex_);
    observer_ = nullptr;
  }
  [[nodiscard]] bool started() {
    const MutexLock lock(mutex_);
    return observer_ != nullptr;
  }
  // These two call under the lock, as `stop` has to wait for them.
  void wake_relay() {
    const MutexLock lock(mutex_);
    if (observer_ != nullptr) wake_();
  }
  void tell(NoticeKind kind, std::string_view code, std::string_view detail) {
    Notice notice;
    notice.kind = kind;
    notice.code = code;
    notice.detail = detail;
    const MutexLock lock(mutex_);
    if (observer_ != nullptr) observer_->notice(notice);
  }

 private:
  Mutex mutex_;
  std::function<void()> wake_ POSTRIDER_GUARDED_BY(mutex_);
  Observer* observer_ POSTRIDER_GUARDED_BY(mutex_) = nullptr;
};

// Our marks are those of the table, '#' and a count of batches. The count is never stored. It shows
// when a relay goes back over batches that came from the stream.
ReadMark table_mark_of(const ReadMark& mark) {
  return ReadMark(mark.text().substr(0, mark.text().find('#')));
}

class WalStore final : public Store {
 public:
  WalStore(std::shared_ptr<PostgresConnection> connection, std::unique_ptr<Store> table,
           const ReadOptions& read, std::shared_ptr<WalWaker> waker)
      : connection_(std::move(connection)),
        table_(std::move(table)),
        options_(read),
        waker_(std::move(waker)) {}

  StoreTraits traits() const override { return table_->traits(); }
  Result<void> check_schema(Deadline deadline) override { return table_->check_schema(deadline); }
  Result<std::vector<EventId>> add(std::span<const NewEvent> events, Deadline deadline) override {
    return table_->add(events, deadline);
  }
  Result<EventId> add_once(const NewEvent& event, const IdempotencyKey& key,
                           Deadline deadline) override {
    return table_->add_once(event, key, deadline);
  }
  Result<void> release(std::span<const Lease> leases, Deadline deadline) override {
    forget_events_of(leases);  // the relay has done so, even if this call fails
    return table_->release(leases, deadline);
  }
  Result<DueBatch> due(const DueRequest& request, Deadline deadline) override {
    return table_->due(request, deadline);
  }
  Result<HeldBatch> held(const HeldRequest& request, Deadline deadline) override {
    return table_->held(request, deadline);
  }
  Result<std::string> stored_routes(Deadline deadline) override {
    return table_->stored_routes(deadline);
  }
  std::unique_ptr<LeaseRenewer> make_lease_renewer() const override {
    return table_->make_lease_renewer();
  }

  /// The slot goes with partition 0, and is looked after at every renewal.
  Result<LeaseGrant> lease(const LeaseRequest& request, Deadline deadline) override {
    auto grant = table_->lease(request, deadline);
    if (grant) follow_leases(*grant);
    if (grant && owns_slot()) {
      tend_slot(deadline);
    } else {
      detach();  // also for a server that shuts down: it waits for its replication clients
      told_.reset();
    }
    return grant;
  }

  Result<ClaimedBatch> claim(const ClaimRequest& request, Deadline deadline) override {
    const auto last = std::exchange(last_mark_, std::nullopt);
    const bool continues = last && std::ranges::count(request.after, *last) > 0;
    if (!continues && ledger_.forget([](Partition) { return true; })) detach();
    if (!continues || request.after.size() > 1) caught_up_ = false;
    note_stream_failure();
    // A slot is dropped after its reader was ended: say so now, not at the next renewal.
    if (!stream_ && owns_slot()) (void)sound_slot(deadline);

    auto batch = read_batch(request, deadline);
    if (!batch) return batch;
    if (!batch->events.empty()) ++batches_;
    batch->mark = ReadMark(table_mark_.text() + '#' + std::to_string(batches_));
    last_mark_ = batch->mark;
    return batch;
  }

  Result<SettleResult> settle(const SettleRequest& request, Deadline deadline) override {
    auto result = settle_in_table(request, deadline);
    if (!result || !result->lost.empty()) return result;
    for (const auto& event : request.routed)
      ledger_.settle(event.seq);
    for (const auto& row : request.deliveries) {
      if (row.status == DeliveryStatus::held) ledger_.settle(row.event_seq);
    }
    return result;
  }

 private:
  // ---- reading and settling

  Result<ClaimedBatch> read_batch(const ClaimRequest& request, Deadline deadline) {
    if (!stream_ || !stream_->started()) return read_table(request, deadline);
    const bool sole_owner = std::ssize(request.partitions) == traits().partitions;
    if (caught_up_ && sole_owner && !sweep_due_.passed()) {
      return read_stream(StreamRole::leads, request, deadline);
    }
    auto batch = read_table(request, deadline);
    if (!batch) return batch;
    caught_up_ = !batch->more;
    sweep_due_ = Deadline::after(options_.wal_sweep);
    if (caught_up_) report(NoticeKind::wal_streaming, "", "the replication slot is being read");
    const auto followed = read_stream(StreamRole::follows, request, deadline);
    if (!followed) return followed.error();
    batch->more = batch->more || followed->more || (sole_owner && !records_.empty());
    return batch;
  }

  Result<ClaimedBatch> read_table(ClaimRequest request, Deadline deadline) {
    std::ranges::transform(request.after, request.after.begin(), table_mark_of);
    std::ranges::transform(request.settled, request.settled.begin(), table_mark_of);
    auto batch = table_->claim(request, deadline);
    if (!batch) return batch;
    std::erase_if(batch->events, [&](const auto& one) { return ledger_.is_open(one.event->seq); });
    for (const auto& claimed : batch->events)
      ledger_.hand_out(claimed.event->seq, claimed.partition);
    table_mark_ = batch->mark;
    return batch;
  }

  Result<ClaimedBatch> read_stream(StreamRole role, const ClaimRequest& request,
                                   Deadline deadline) {
    if (records_.empty()) records_ = stream_->take();
    auto read = claim_from_stream(*connection_, records_, ledger_, heads_, role, request, deadline);
    if (!read) return read.error();
    if (read->truncated) {
      waker_->tell(NoticeKind::outbox_truncated, "",
                   "outbox_events was truncated; events that had not been delivered are gone");
    }
    if (read->waiting && role == StreamRole::leads) stream_->wake_again();
    read->batch.more = !read->waiting && (!records_.empty() || stream_->has_changes());
    return std::move(read->batch);
  }

  Result<SettleResult> settle_in_table(const SettleRequest& request, Deadline deadline) {
    if (!request.mark) return table_->settle(request, deadline);
    auto stored = request;
    stored.mark = table_mark_of(*request.mark);
    return table_->settle(stored, deadline);
  }

  // A relay drops the events of every lease that it does not keep under the same token.
  void follow_leases(const LeaseGrant& grant) {
    std::vector<Lease> leases;
    for (const auto& granted : grant.leases)
      leases.push_back(granted.lease);
    if (leases == leases_) return;
    auto ended = std::exchange(leases_, leases);
    std::erase_if(ended, [&](const Lease& old) { return std::ranges::count(leases, old) > 0; });
    forget_events_of(ended);
  }

  void forget_events_of(std::span<const Lease> ended) {
    const auto dropped = [&](Partition partition) {
      return std::ranges::count(ended, partition, &Lease::partition) > 0;
    };
    if (ledger_.forget(dropped)) detach();
  }

  // ---- the slot

  [[nodiscard]] bool owns_slot() const {
    return !leases_.empty() && leases_.front().partition == Partition(0) && waker_->started();
  }

  void tend_slot(Deadline deadline) {
    note_stream_failure();
    const auto state = sound_slot(deadline);
    if (!state) return;
    // The stream is not in the pool, and would stay on a server that the URL has left.
    if (std::exchange(node_, connection_->node()) != connection_->node()) detach();
    if (stream_) return confirm(state->slot->confirmed, deadline);
    if (state->slot->active) {
      return report(NoticeKind::wal_polling, "slot_active", "another session reads the slot");
    }
    auto conninfo = current_conninfo(connection_->options(), deadline);
    if (!conninfo)
      return report(NoticeKind::wal_polling, to_string(conninfo.error().code),
                    conninfo.error().message);
    stream_.emplace(WalStream::Options{std::move(conninfo).value(), connection_->names(),
                                       state->name, options_.wal_timeout, connection_->host()},
                    [waker = waker_] { waker->wake_relay(); });
  }

  /// Steps down, and returns nothing, unless the slot may be read.
  std::optional<WalState> sound_slot(Deadline deadline) {
    auto state = inspect_wal(*connection_, deadline);
    if (!state) {
      step_down(state.error());
    } else if (const auto unfit = server_fault(*state)) {
      step_down(NoticeKind::wal_polling, *unfit);
    } else if (const auto lost = slot_fault(*state)) {
      step_down(NoticeKind::slot_lost, *lost);
    } else {
      return std::move(state).value();
    }
    return std::nullopt;
  }

  void confirm(Lsn confirmed, Deadline deadline) {
    const auto lsn = ledger_.confirmable();
    if (lsn <= confirmed) return;
    Call call{"wal_record_advance"};
    call.parameters.integer(lsn);
    const auto recorded = connection_->write({&call, 1}, deadline);
    if (!recorded) return step_down(recorded.error());
    stream_->confirm(lsn);
  }

  void note_stream_failure() {
    if (!stream_) return;
    if (const auto failure = stream_->failure()) step_down(*failure);
  }

  void step_down(const Error& error) {
    detach();
    report(NoticeKind::wal_polling, to_string(error.code), error.message);
  }

  void step_down(NoticeKind kind, const Finding& fault) {
    detach();
    report(kind, fault.code, fault.what + ' ' + fault.why + ' ' + fault.fix);
  }

  void detach() {
    if (!stream_) return;
    stream_.reset();
    records_.clear();
    ledger_.restart();
    caught_up_ = false;
    waker_->wake_relay();  // for what the stream had not brought yet
  }

  /// One notice per change of state.
  void report(NoticeKind kind, std::string_view code, std::string_view detail) {
    const std::pair state(kind, std::string(code));
    if (std::exchange(told_, state) != state) waker_->tell(kind, code, detail);
  }

  const std::shared_ptr<PostgresConnection> connection_;
  std::string node_;  // the server of `stream_`
  const std::unique_ptr<Store> table_;
  const ReadOptions options_;
  const std::shared_ptr<WalWaker> waker_;

  std::vector<Lease> leases_;
  WalLedger ledger_;
  ReadMark table_mark_;
  std::uint64_t batches_ = 0;
  HeadProbe heads_;
  std::optional<ReadMark> last_mark_;  // none after a claim that failed

  std::optional<WalStream> stream_;
  std::deque<WalRecord> records_;  // taken from the stream's queue, and bounded by it
  bool caught_up_ = false;         // the table holds nothing unread that the stream will not bring
  Deadline sweep_due_ = Deadline::after(milliseconds::zero());
  std::optional<std::pair<NoticeKind, std::string>> told_;
};

}  // namespace

RelayStore make_wal_store(std::shared_ptr<PostgresConnection> connection,
                          std::unique_ptr<Store> table, const ReadOptions& read) {
  const auto waker = std::make_shared<WalWaker>();
  return {std::make_unique<WalStore>(std::move(connection), std::move(table), read, waker), waker};
}

}  // namespace postrider::store::postgres
