// Receiver cores and their transactions as they are shipped, on the SQL model. The broker has one
// active consumer; one that has lost that place learns it late, and works on meanwhile.
#include <algorithm>
#include <array>
#include <deque>
#include <limits>
#include <map>
#include <optional>

#include "engine/inbox_processor.hpp"
#include "simulator/inbox_database.hpp"
#include "simulator/scheduler.hpp"

namespace postrider::simulation {
namespace {

using namespace std::chrono_literals;

class InboxWorld {
 public:
  explicit InboxWorld(Run& run);
  void play();

 private:
  // The body of a message is its index among these, and so is its id, unless it is forged.
  struct Published {
    ReceivedEvent event;
    bool kills = false;
    bool forged = false;
    bool settled = false;  // it has taken effect, or an operator has discarded it
  };
  struct Handler {
    core::Work work;
    InboxSession session = {};
  };
  // A client's transaction for several messages. Their work may end before it does.
  struct SharedTransaction {
    TransactionId id = autocommit;
    std::map<std::uint64_t, InboxMessage> receipts = {};  // by the number of their work
    std::size_t handled = 0;
  };
  struct Process {
    std::string name;
    std::unique_ptr<core::ReceiverCore> core;
    std::vector<Handler> handlers;
    bool revoked = false;  // and has not heard of it
    std::optional<SharedTransaction> shared = {};
  };

  void run_receiver();
  void pass_time() { run_.advance(choices_.one_of({50ms, 300ms, 1000ms})); }
  void publish();
  void publish_again();
  void end_orphan();
  void kill_receiver() { crash(receivers_[choices_.below(receivers_.size())]); }
  void stop_receiver();
  void rebalance();
  void resolve_dead_letters();
  void purge_receipts();
  void play_healed();

  void start(Process& receiver);
  void crash(Process& receiver);
  /// False when there was nothing to do.
  bool take_turn(Process& receiver);
  bool poll_broker(Process& receiver);
  void deliver_next(Process& receiver);
  bool run_handler(Process& receiver, std::size_t index);
  void finish(Process& receiver, std::uint64_t number, const Result<engine::WorkReport>& report);
  /// False when there is nothing to do, or when it waits for a lock.
  bool advance_shared(Process& receiver);
  bool begin_shared(Process& receiver);
  void end_shared(Process& receiver, bool commits);
  Result<void> handle(const ReceivedEvent& event);
  void enqueue(std::size_t index);
  void requeue();

  void on_effect(const Process& receiver, std::size_t index);
  void acknowledge(const MessageTag& tag);
  [[nodiscard]] bool is_stored(const std::string& body) const;

  Run& run_;
  Choices& choices_ = run_.choices;
  History& history_ = run_.history;
  Scheduler scheduler_{choices_};
  const std::size_t aggregates_ = choices_.one_of({1U, 3U});
  const unsigned handler_fault_percent_ = choices_.one_of({0U, 15U, 50U});
  bool poison_to_come_ = choices_.chance(20);
  InboxDatabase database_{choices_.one_of({Dialect::postgres, Dialect::mariadb, Dialect::sqlite}),
                          choices_.one_of({0U, 1U, 4U})};
  ReceiverOptions options_;
  bool reads_ahead_ = false;  // as `postrider receive` does
  bool shares_ = false;

  std::vector<Published> published_;
  std::deque<IncomingMessage> queue_;
  std::map<MessageTag, IncomingMessage> unacknowledged_;
  std::uint64_t tags_ = 0;
  std::vector<Process> receivers_;
  Process* active_ = nullptr;
  std::size_t starts_ = 0;
  std::optional<int> deaths_since_healing_;
};

InboxWorld::InboxWorld(Run& run) : run_(run), receivers_(choices_.one_of({1U, 2U, 3U})) {
  options_.consumer = options_.source = "simulation";
  options_.concurrency = choices_.one_of({1U, 3U});
  options_.prefetch = choices_.one_of({10U, 2U});
  options_.retry_delays.assign(choices_.one_of({2U, 0U}), 300ms);
  options_.halt_on_failure = !choices_.chance(25);
  options_.versions = choices_.one_of(
      {VersionPolicy::accept, VersionPolicy::accept, VersionPolicy::wait, VersionPolicy::reject});
  options_.decode = [this](const IncomingMessage& message) {
    return published_[std::stoul(message.body)].event;
  };
  // Discarding it would leave a gap for good.
  if (options_.versions != VersionPolicy::accept) poison_to_come_ = false;
  reads_ahead_ = choices_.chance(70) && options_.versions == VersionPolicy::accept;
  shares_ = choices_.chance(70) && reads_ahead_ && database_.sql.dialect() == Dialect::postgres;
  active_ = &receivers_.front();
}

void InboxWorld::play() {
  static constexpr auto moves = std::to_array<MoveOf<InboxWorld>>({
      {&InboxWorld::run_receiver, 200, true},
      {&InboxWorld::pass_time, 10, true},
      {&InboxWorld::publish, 12, true},
      {&InboxWorld::end_orphan, 20, true},
      {&InboxWorld::publish_again, 6, false},
      {&InboxWorld::kill_receiver, 3, false},
      {&InboxWorld::stop_receiver, 3, false},
      {&InboxWorld::rebalance, 10, false},
      {&InboxWorld::resolve_dead_letters, 5, false},
      {&InboxWorld::purge_receipts, 20, false},
  });
  history_.note("receivers: concurrency {}, retries {}, halt_on_failure {}, versions {}",
                options_.concurrency, options_.retry_delays.size(), options_.halt_on_failure,
                options_.versions == VersionPolicy::accept ? "unchecked" : "checked");
  if (reads_ahead_) history_.note("receivers read ahead");
  if (shares_) history_.note("messages share transactions");
  for (auto& receiver : receivers_)
    start(receiver);
  play_moves(*this, moves, choices_, history_);
  play_healed();
}

void InboxWorld::play_healed() {
  history_.note("faults end");
  deaths_since_healing_ = 0;
  const auto deadline = run_.now() + time_to_recover;
  for (int round = 0; !history_.violation(); ++round) {
    if (round > most_turns_at_once) history_.violate("G25", "the receivers never come to rest");
    bool busy = !database_.orphans.empty();
    end_orphan();
    for (auto& receiver : receivers_)
      busy = take_turn(receiver) || busy;
    if (busy) continue;
    const auto waiting = std::ranges::find_if(published_, [&](const Published& each) {
      return each.forged ? !is_stored(each.event.payload) : !each.settled;
    });
    if (waiting == published_.end() && queue_.empty() && unacknowledged_.empty()) return;
    if (run_.now() > deadline) {
      if (waiting == published_.end()) history_.violate("G2", "a copy is never acknowledged");
      history_.violate("G2", "message {} never takes effect", waiting - published_.begin());
    }
    resolve_dead_letters();
    run_.advance(options_.poll_interval);
  }
}

// ---- the broker

void InboxWorld::publish() {
  const auto index = published_.size();
  Published fresh;
  auto& event = fresh.event;
  event.id = event.payload = std::to_string(index);
  const auto aggregate = choices_.below(aggregates_);
  if (!choices_.chance(10)) event.aggregate = Aggregate{"order", std::to_string(aggregate)};
  event.aggregate_version = 1 + std::ranges::count_if(published_, [&](const Published& each) {
                              return !each.forged && each.event.aggregate == event.aggregate;
                            });
  fresh.kills = choices_.chance(20) && std::exchange(poison_to_come_, false);
  history_.note("message {} is published: {}{}", index,
                event.aggregate ? aggregate_key(*event.aggregate) : "no aggregate",
                fresh.kills ? ", poison" : "");
  published_.push_back(std::move(fresh));
  enqueue(index);
  if (reads_ahead_ && choices_.chance(50)) publish();  // Only a batch has something to read ahead.
}

void InboxWorld::publish_again() {
  if (published_.empty()) return;
  const auto index = choices_.below(published_.size());
  history_.note("message {} is published again", index);
  if (!choices_.chance(30) || !published_[index].settled) return enqueue(index);
  history_.note("  with other content, as message {}", published_.size());
  Published forgery{.event = published_[index].event, .forged = true};
  forgery.event.payload = std::to_string(published_.size());
  published_.push_back(std::move(forgery));
  enqueue(published_.size() - 1);
}

// Versions are for transports that do not keep the order.
void InboxWorld::enqueue(std::size_t index) {
  const bool overtakes = choices_.chance(40) && options_.versions != VersionPolicy::accept;
  auto& message = overtakes ? queue_.emplace_front() : queue_.emplace_back();
  message.body = std::to_string(index);
  // Message n was first sent, and got its receipt, in millisecond n + 1.
  message.properties["timestamp"] = std::to_string(std::stoul(published_[index].event.id) + 1);
}

void InboxWorld::rebalance() {
  active_->revoked = true;
  requeue();
  active_ = &receivers_[choices_.below(receivers_.size())];
  history_.note("the broker takes all messages back, and turns to {}", active_->name);
}

void InboxWorld::requeue() {
  for (auto each = unacknowledged_.rbegin(); each != unacknowledged_.rend(); ++each) {
    queue_.emplace_front(std::move(each->second)).redelivered =
        !run_.planted("redelivery_not_counted");
  }
  unacknowledged_.clear();
}

bool InboxWorld::poll_broker(Process& receiver) {
  if (receiver.revoked && choices_.chance(70)) return false;
  if (std::exchange(receiver.revoked, false)) receiver.core->revoke_all();
  if (receiver.core->gathers_acknowledgements(run_.now())) return false;
  for (const auto& tag : receiver.core->take_acknowledgements())
    acknowledge(tag);
  if (&receiver != active_ || queue_.empty() || !receiver.core->room().any()) return false;
  deliver_next(receiver);
  while (reads_ahead_ && !queue_.empty() && receiver.core->room().any())
    deliver_next(receiver);
  return true;
}

void InboxWorld::deliver_next(Process& receiver) {
  auto message = std::move(queue_.front());
  queue_.pop_front();
  message.tag = {1, ++tags_};
  history_.note("{} receives {}", receiver.name, message.body);
  unacknowledged_.emplace(message.tag, message);
  if (unacknowledged_.size() > options_.prefetch) {
    history_.violate("G25", "{} holds more messages than its prefetch", receiver.name);
  }
  if (run_.planted("ack_before_commit")) acknowledge(message.tag);
  receiver.core->deliver(engine::arrival_of(std::move(message), options_));
}

// ---- receivers

void InboxWorld::start(Process& receiver) {
  for (const auto& handler : receiver.handlers)
    database_.orphans.push_back(handler.session.transaction);
  if (receiver.shared) database_.orphans.push_back(receiver.shared->id);
  if (&receiver == active_) requeue();
  receiver = {"receiver-" + std::to_string(++starts_),
              std::make_unique<core::ReceiverCore>(options_, run_.random),
              {}};
}

void InboxWorld::crash(Process& receiver) {
  history_.note("{} dies", receiver.name);
  start(receiver);
  // Its first delivery, its counted attempts, and those that were begun before the faults ended.
  const auto most_deaths = 3 + std::ssize(options_.retry_delays) + std::ssize(receivers_);
  if (deaths_since_healing_ && ++*deaths_since_healing_ > most_deaths) {
    history_.violate("G10", "one message has killed {} receivers", *deaths_since_healing_);
  }
}

void InboxWorld::stop_receiver() {
  auto& receiver = receivers_[choices_.below(receivers_.size())];
  history_.note("{} is asked to stop", receiver.name);
  receiver.core->stop();
}

void InboxWorld::run_receiver() {
  take_turn(scheduler_.choose(receivers_, [&](const Process& receiver) {
    return !receiver.handlers.empty() || (&receiver == active_ && !queue_.empty());
  }));
}

bool InboxWorld::take_turn(Process& receiver) {
  if (!choices_.chance(40) && poll_broker(receiver)) return true;
  if (receiver.core->stopped()) start(receiver);
  auto& handlers = receiver.handlers;
  while (handlers.size() < options_.concurrency) {
    auto work = receiver.core->start(run_.now());
    if (!work) break;
    handlers.push_back({*std::move(work)});
  }
  if (shares_ && choices_.chance(20) && advance_shared(receiver)) return true;
  const auto first = choices_.below(options_.concurrency);
  for (std::size_t i = 0; i < handlers.size(); ++i) {
    if (run_handler(receiver, (first + i) % handlers.size())) return true;
  }
  return advance_shared(receiver);
}

/// False when it waits for a lock.
bool InboxWorld::run_handler(Process& receiver, std::size_t index) {
  auto& session = receiver.handlers[index].session;
  const auto work = receiver.handlers[index].work;
  const auto answers_before = session.journal.size();
  session.statements_left = choices_.one_of({std::numeric_limits<unsigned>::max(), 4U, 2U, 1U});
  session.suspended = false;
  bool killed = false;
  const InboxApplication application{
      [&](const ReceivedEvent& event) {
        history_.note("{} handles {}", receiver.name, event.payload);
        session.suspended = killed = published_[std::stoul(event.payload)].kills;
        return handle(event);
      },
      [&](const std::string& id) { on_effect(receiver, std::stoul(id)); }, shares_};
  const InboxStoreFactory connect = [&] {
    return resume_session(run_, database_, session, application);
  };
  const auto report = engine::InboxProcessor(options_, connect).run(work);
  if (killed) {
    crash(receiver);
  } else if (session.suspended) {
    return session.journal.size() > answers_before;
  } else {
    receiver.handlers.erase(receiver.handlers.begin() + static_cast<std::ptrdiff_t>(index));
    finish(receiver, work.number, report);
  }
  return true;
}

void InboxWorld::finish(Process& receiver, std::uint64_t number,
                        const Result<engine::WorkReport>& report) {
  if (!report) return (void)receiver.core->fail(number, run_.now());
  auto scan = report->scan;
  scan.reads_ahead = reads_ahead_;
  auto findings = report->findings;
  findings.processed = findings.processed || run_.planted("read_ahead_not_updated");
  receiver.core->finish(number, report->due, run_.now(), scan, findings);
  if (!report->verdict) return;
  const auto& code = report->verdict->failure_code;
  history_.note("{} stores {} as {}: {}", receiver.name, report->message_id,
                to_string(report->verdict->status), code);
  if (code == inbox_code::version_gap) history_.reach(Situation::version_gap_awaited);
  if (code == inbox_code::content_conflict) history_.reach(Situation::content_conflict_kept);
  if (code == inbox_code::receiver_crashed) history_.reach(Situation::receiver_poison_found);
  if (code == inbox_code::older_than_receipts) history_.reach(Situation::copy_outlives_receipt);
}

bool InboxWorld::begin_shared(Process& receiver) {
  SharedTransaction shared;
  for (auto& [work, session] : receiver.handlers) {
    if (session.sharing != Sharing::waiting) continue;
    session.sharing = Sharing::running;
    shared.receipts.emplace(work.number, session.claimed.value());
  }
  if (shared.receipts.empty()) return false;
  history_.note("{} begins a transaction for {} messages", receiver.name, shared.receipts.size());
  shared.id = database_.sql.begin();
  receiver.shared = std::move(shared);
  return true;
}

bool InboxWorld::advance_shared(Process& receiver) {
  if (!receiver.shared) return begin_shared(receiver);
  auto& shared = *receiver.shared;
  if (shared.handled == shared.receipts.size()) {
    end_shared(receiver, !choices_.chance(database_.fault_percent));
    return true;
  }
  const auto& receipt =
      std::next(shared.receipts.begin(), static_cast<std::ptrdiff_t>(shared.handled))->second;
  const auto status = database_.receipts.insert(shared.id, receipt.message_id, receipt.content_hash,
                                                IfDuplicate::ignore);
  if (status == SqlStatus::waits) return false;
  const auto& message = published_[std::stoul(receipt.message_id)];
  if (status == SqlStatus::ok) history_.note("{} handles {}", receiver.name, receipt.message_id);
  if (status == SqlStatus::ok && message.kills) {
    crash(receiver);
  } else if (status == SqlStatus::ok && handle(message.event)) {
    ++shared.handled;
  } else {
    end_shared(receiver, false);
  }
  return true;
}

void InboxWorld::end_shared(Process& receiver, bool commits) {
  const auto shared = std::exchange(receiver.shared, std::nullopt).value();
  const bool committed = commits && database_.sql.commit(shared.id) == SqlStatus::ok;
  database_.sql.roll_back(shared.id);
  history_.note("{} {} its shared transaction", receiver.name,
                committed ? "commits" : "rolls back");
  for (const auto& each : shared.receipts) {
    if (committed) on_effect(receiver, std::stoul(each.second.message_id));
  }
  const bool confirmed = (committed && !choices_.chance(2 * database_.fault_percent)) ||
                         run_.planted("shared_rollback_ignored");
  for (auto& [work, session] : receiver.handlers) {
    if (shared.receipts.contains(work.number))
      session.sharing = confirmed ? Sharing::committed : Sharing::failed;
  }
}

Result<void> InboxWorld::handle(const ReceivedEvent& event) {
  if (!choices_.chance(handler_fault_percent_)) return {};
  history_.note("  the handler of {} fails", event.payload);
  auto error = no_answer();
  error.code = choices_.one_of({ErrorCode::unavailable, ErrorCode::conflict});
  if (choices_.chance(20)) error.disposition = Disposition::reject;
  return error;
}

// ---- the database and its operator

void InboxWorld::end_orphan() {
  if (!database_.orphans.empty()) database_.sql.roll_back(choices_.take_from(database_.orphans));
}

// Poison and old copies are discarded, forgeries are left alone, and the rest is retried.
void InboxWorld::resolve_dead_letters() {
  const auto retry = [&](StoredMessage& row) {
    row.entry.status = InboxStatus::pending;
    row.entry.attempts = 0;
    row.entry.available_at = run_.clock.wall();
    return true;
  };
  auto& messages = database_.messages;
  messages.scan(autocommit, [&](const InboxDatabase::Identity& key, const StoredMessage& row) {
    auto& letter = published_[std::stoul(row.message.body)];
    if (row.entry.status != InboxStatus::failed || letter.forged) return;
    const auto id = database_.sql.begin();
    const bool discards = letter.kills || row.entry.failure_code == inbox_code::older_than_receipts;
    auto status = discards ? messages.erase(id, key) : messages.update(id, key, retry);
    if (discards && status == SqlStatus::ok) {
      status = database_.receipts.insert(id, key.first, {key.second}, IfDuplicate::ignore);
    }
    if (status != SqlStatus::ok && status != SqlStatus::no_row) return database_.sql.roll_back(id);
    database_.sql.commit(id);
    history_.note("an operator {} {}", discards ? "discards" : "retries", key.first);
    letter.settled = letter.settled || letter.kills;
  });
}

// A retention period outlasts any work in progress, so the purge waits until there is none.
void InboxWorld::purge_receipts() {
  const auto is_busy = [](const Process& receiver) {
    return receiver.revoked || receiver.shared || !receiver.handlers.empty();
  };
  if (!unacknowledged_.empty() || std::ranges::any_of(receivers_, is_busy)) return;
  auto& horizon = database_.horizon.received_ms;
  for (; horizon < std::ssize(published_); ++horizon) {
    const auto& oldest = published_[static_cast<std::size_t>(horizon)];
    if (oldest.forged) continue;
    if (!oldest.settled || is_stored(oldest.event.payload)) return;
    const auto id = database_.sql.begin();
    if (database_.receipts.erase(id, oldest.event.id) != SqlStatus::ok)
      return database_.sql.roll_back(id);
    database_.sql.commit(id);
    history_.note("the receipt of {} is purged", oldest.event.id);
  }
}

// ---- checks

void InboxWorld::on_effect(const Process& receiver, std::size_t index) {
  history_.note("{} commits the effect of {}", receiver.name, index);
  if (&receiver != active_ && receiver.revoked) history_.reach(Situation::effect_after_revocation);
  if (std::exchange(published_[index].settled, true)) {
    history_.violate("G16", "message {} takes effect twice", index);
  }
  const auto& aggregate = published_[index].event.aggregate;
  const bool ordered = options_.halt_on_failure || options_.versions != VersionPolicy::accept;
  for (std::size_t before = 0; ordered && aggregate && before < index; ++before) {
    const auto& earlier = published_[before];
    if (earlier.settled || earlier.forged || earlier.event.aggregate != aggregate) continue;
    history_.violate("G4", "message {} takes effect before message {}", index, before);
  }
}

void InboxWorld::acknowledge(const MessageTag& tag) {
  const auto message = unacknowledged_.extract(tag);
  if (!message)
    return history_.violate("G2", "a tag is acknowledged twice, or after its revocation");
  const auto& body = message.mapped().body;
  history_.note("{} is acknowledged", body);
  const auto& original = published_[std::stoul(body)];
  if (original.settled || is_stored(body)) return;
  history_.violate(original.forged ? "G17" : "G2",
                   "message {} is acknowledged, but has neither an effect nor a row", body);
}

bool InboxWorld::is_stored(const std::string& body) const {
  bool found = false;
  database_.messages.scan(autocommit, [&](const auto& /*key*/, const StoredMessage& row) {
    found = found || row.message.body == body;
  });
  return found;
}

}  // namespace

void play_inbox_world(Run& run) {
  InboxWorld(run).play();
}

}  // namespace postrider::simulation
