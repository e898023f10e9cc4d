#pragma once
/// \file
/// Every decision of a relay. No thread, clock, I/O or log: one step takes an input and the time
/// and returns actions, so that the daemon and the simulator run the same object code.
///
/// The life of an event in here:
///
///   claimed ─▶ an *entry*, with an *item* for each matching route
///     item: waiting (behind a head) ─▶ ready ─▶ in flight ─▶ its outcome ─▶ decided
///                                        ▲          │ unknown, and nobody can say yet whether the
///                                        │          ▼ message or the destination was at fault
///                                        └─────  doubtful
///   all items decided ─▶ the entry goes into the *draft* of the next settle ─▶ settled
///
/// A stored delivery that is due is an item without an entry: its row is updated instead. On a job
/// route there is no item: the row is part of the entry from the start, and a worker takes it up.
/// An event that a route is owed has an entry of its own in that route's `RouteBacklog`.
///
/// Memory is bounded: at most `batch` events and `batch` due deliveries are read ahead of the last
/// settle in a pass, three times that in continuous mode. `ByteBudget` limits their size.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/ids.hpp>
#include <postrider/relay_values.hpp>
#include <postrider/route.hpp>

#include "base/id_table.hpp"
#include "core/failure/circuit.hpp"
#include "core/failure/culprit_search.hpp"
#include "core/failure/message_blame.hpp"
#include "core/failure/verdict.hpp"
#include "core/housekeeping/purge_plan.hpp"
#include "core/jobs/job_route.hpp"
#include "core/relay/byte_budget.hpp"
#include "core/relay/crash_watch.hpp"
#include "core/relay/due_plan.hpp"
#include "core/relay/namesake_watch.hpp"
#include "core/relay/owed_order.hpp"
#include "core/relay/poll_pace.hpp"
#include "core/relay/reading.hpp"
#include "core/relay/relay_items.hpp"
#include "core/relay/relay_steps.hpp"
#include "core/relay/route_backlog.hpp"
#include "core/relay/route_lag.hpp"
#include "core/relay/route_queue.hpp"
#include "core/relay/send_ahead.hpp"
#include "core/relay/settle_draft.hpp"
#include "core/relay/settle_trouble.hpp"
#include "core/relay/starvation_watch.hpp"

namespace postrider::core {

class RelayCore {
 public:
  /// Requires: options and routes pass `validate`, route names are unique.
  /// Ownership: `ids` and `random` are borrowed and must outlive the core.
  RelayCore(std::string owner, RelayOptions options, std::vector<Route> routes, IdGenerator& ids,
            Random& random);

  /// Takes one input and returns what to do, in order.
  [[nodiscard]] std::vector<Action> step(Input input, Instant now);

  /// When a `Tick` is worth giving although nothing else happened; none when nothing is planned.
  [[nodiscard]] std::optional<Instant> wake_at() const;

  /// The leases held.
  [[nodiscard]] std::vector<Lease> leases() const;

  /// Returns what to give back at the end. That includes partitions whose tokens have changed,
  /// because they may still be ours, and their next owner would then count a crash.
  [[nodiscard]] std::vector<Lease> leases_to_release() const;

  /// True from a settle that failed for good until one succeeds: not all is well with the store,
  /// whatever else it answers.
  [[nodiscard]] bool settle_in_question() const noexcept {
    return trouble_.given_up() || trouble_.retry_at();
  }

  /// Messages of this pass that were given to publishers and have no outcome yet.
  [[nodiscard]] std::size_t in_flight() const noexcept { return attempts_.size(); }

  /// Tells whether other processes read the outbox, while this one sends on all its routes.
  [[nodiscard]] bool sends_only_under_route_leases() const;

 private:
  using Entry = RelayEntry;
  using Item = RelayItem;
  using OpenHeads = std::set<OpenHead>;

  static constexpr std::size_t all_partitions = 1U << 20U;
  /// Events of the first claim of a loop.
  static constexpr std::size_t first_batch = 50;
  /// How long a result waits for company before it is settled: so long that a broker which confirms
  /// some ten thousand a second fills a batch, as a settle costs more than the rows in it.
  static constexpr milliseconds settle_delay{25};
  /// How often the position is stored while events flow.
  static constexpr milliseconds mark_interval{1000};
  /// After this time it does not wait for claims and settles any more.
  static constexpr milliseconds most_mark_interval{2000};
  /// A foreign lease that is about to end is not asked for more often than this.
  static constexpr milliseconds least_lease_wait{20};

  struct Doubtful {
    ItemId item = 0;
    AttemptId attempt;
    Outcome outcome;
  };

  // A message in flight whose item was forgotten.
  struct Orphan {
    std::size_t route = 0;
    std::size_t bytes = 0;
  };

  // The followers of a message in flight. They stay in their lane until its outcome confirms them.
  struct Run {
    std::size_t route = 0;
    std::vector<ItemId> items;
    std::size_t bytes = 0;
  };

  struct RouteState {
    Route route;
    std::optional<JobRoute> job;  // then nothing of it is ever queued or sent
    Circuit circuit;
    StarvationWatch due_watch;
    RouteLag lag;
    RouteBacklog backlog;
    StarvationWatch backlog_watch;
    Partition lease;                   // the number of its route lease
    bool is_leased = false;            // only the holder of that lease sends
    bool has_claimed_items = false;    // since it was last detached
    bool has_read_owed = false;        // in this pass, or since a takeover
    bool reads_blocked_lanes = false;  // most of its last page of owed events becomes deliveries
    RouteQueue queue{};
    std::size_t in_flight = 0;
    std::vector<Doubtful> doubtful{};  // unknown, and it is open who was at fault
    std::vector<ItemId> returned{};    // heads to be put back into the queue
    AttemptId last_answered{};         // the newest attempt that the destination itself answered
    bool lost_connection = false;
    std::optional<Instant> probed_for_rows{};  // the last probe for which rows were polled
    bool throttle_stored = false;              // by our last settle, or as the last grant had it
    std::size_t rows = 0;                      // its share of `rows_in_memory_`
    bool passed_over = false;                  // by the last look for due rows, because of those
    bool rows_left_behind = false;  // a limit cut the last poll that returned rows of this route
    SendAhead send_ahead{};
    MessageBlame blame{};
    CulpritSearch culprit_search{};
    std::size_t followers = 0;  // in flight, and not counted in `in_flight`
  };

  // A route of another process. Its share of an event is owed, or becomes a row, at once.
  struct SharedRoute {
    Route route;
    std::optional<JobRoute> job;
    std::size_t index = 0;  // in `route_names_`
  };

  enum class Forget : std::uint8_t { excess, all };

  struct Holding {
    FencingToken token;
    std::int64_t generation = 0;
  };

  // What the pass still wants from the store.
  struct Wants {
    bool lease = false;
    bool held = false;
    bool due = false;
    bool claim = false;
  };

  // --- relay_core.cpp: inputs
  void on(input::Begin& begin);
  void on(input::Tick&);
  void on(input::Woken& woken);
  void on(input::Stop&);
  void on(input::Leased& leased);
  void on(input::Claimed& claimed);
  void on(input::TookDue& took);
  void on(input::TookHeld& took);
  void on(input::Settled& settled);
  void on(input::StoreFailed& failed);
  void on(input::Outcomes& arrived);
  void on(input::Purged& purged);
  void on(input::PurgeFailed& failed);
  void on(input::Abandon&);
  void on(input::Released&);
  void on(input::PublisherFailed& failed);
  void take_arrived();
  void take_leases(const LeaseGrant& grant);
  void follow_throttle(RouteState& state, const std::vector<Throttle>& stored);
  void lose_partitions(const std::vector<Partition>& lost);
  void gain_partition(const GrantedLease& granted);
  void on_committed(const SettleDraft& draft, const SettleResult& result);
  [[nodiscard]] bool is_being_stopped(const std::string& route) const;
  void note_next_due(milliseconds wait);
  void notify(std::optional<Notice> notice);

  // --- relay_core_intake.cpp: events and stored deliveries come into memory, and leave it
  // unsettled
  void take_event(ClaimedEvent& claimed, Reading::BatchNumber batch,
                  std::optional<DeliveryId> held_row, const OpenHeads& open_heads);
  [[nodiscard]] ItemId add_item(std::size_t route, const std::shared_ptr<const Event>& event,
                                std::size_t bytes, Partition partition);
  [[nodiscard]] bool stored_version_takes(std::size_t route, const ClaimedEvent& claimed) const;
  void add_job(EntryId id, const JobRoute& job, const ClaimedEvent& claimed);
  void add_shared(EntryId id, const SharedRoute& shared, const ClaimedEvent& claimed);
  void add_row(Entry& entry, NewDelivery row, const ClaimedEvent& claimed);
  void take_shared_routes(const std::vector<Route>& routes);
  void take_unrouted(EntryId id);
  [[nodiscard]] static std::shared_ptr<const RowInstead> instead(RowInstead reason);
  void enter_queue(ItemId id, const ClaimedEvent& claimed, const OpenHeads& open_heads);
  void take_delivery(DueDelivery& due, bool more);
  [[nodiscard]] Entry* find_entry(EntryId id);
  [[nodiscard]] Entry& entry_at(EntryId id);
  void erase_entry(EntryId id);
  [[nodiscard]] bool any_route_matches(const ClaimedEvent& claimed) const;
  [[nodiscard]] std::optional<std::size_t> route_by_name(const std::string& name) const;
  void drop_partition(Partition partition);
  void drop_from(SettleDraft& draft, Partition partition);
  std::optional<ItemId> drop_item(ItemId id);
  void forget_rows_not_in_flight();
  void forget_unsettled();
  [[nodiscard]] bool is_in_doubt(ItemId id) const;

  // --- relay_core_outcomes.cpp: from an outcome to what is written
  void on_outcome(MessageOutcome& arrived);
  void on_orphan(const MessageOutcome& arrived);
  void on_answer(ItemId id, AttemptId attempt, const Outcome& outcome);
  void tell_circuit(RouteState& state, const Outcome& outcome);
  void resolve_doubts(RouteState& state);
  void give_back_returned(RouteState& state);
  void decide(ItemId id, const Outcome& outcome, bool outage);
  void complete_item(ItemId id);
  void retry_item(ItemId id, const Verdict& verdict);
  void keep_item(ItemId id);
  void stop_route(const Item& item, const std::string& code, const std::string& detail);
  void fail_item(ItemId id, const Verdict& verdict);
  void become_behind(ItemId id);
  void leave_row(ItemId id);
  void write_row(ItemId id, NewDelivery row, bool blocks);
  void update_row(ItemId id, DeliveryUpdate update, bool blocks);
  void advance_blocked_lane(std::size_t route, const std::string& key, ItemId head);
  void finish_in_lane(ItemId id);
  void move_up_in_blocked_lane(std::size_t route, std::optional<ItemId> head);
  [[nodiscard]] bool is_undecided(const Item& item, ItemId id);
  void leave_entry(EntryId id, ItemId item);
  void complete_entries();
  void complete_entry(Entry& entry);
  void draft_rows(Entry& entry);
  void erase_item(ItemId id);
  void note_circuit(RouteState& state, Circuit::Change change, std::string_view detail = {});
  [[nodiscard]] const Route& route_of(const Item& item) const { return routes_[item.route].route; }
  [[nodiscard]] NewDelivery new_row(const Item& item, DeliveryStatus status) const;
  [[nodiscard]] const std::vector<milliseconds>& retry_delays(const Item& item) const;
  [[nodiscard]] OnFailed on_failed(const Item& item) const;

  // --- relay_core_crashes.cpp: after owners that died
  void take_suspicion(const GrantedLease& granted, bool gained);
  void tell_of_suspicion();
  void submit_alone();
  void store_all_instead();
  [[nodiscard]] std::optional<ItemId> next_alone();
  [[nodiscard]] std::optional<ItemId> ready_suspect() const;
  [[nodiscard]] bool may_go_alone(ItemId id) const;
  [[nodiscard]] bool may_probe_alone(const RouteState& state) const;
  [[nodiscard]] bool anything_in_flight() const;
  [[nodiscard]] bool is_reading() const;
  [[nodiscard]] bool is_looking() const;
  void follow_round();
  void quarantine(ItemId id);
  [[nodiscard]] static bool kills_relays(const Item& item);

  // --- relay_core_plan.cpp: what to do next
  void plan();
  void store_the_late();
  [[nodiscard]] bool may_be_stored_late(EntryId id, bool in_doubt_too);
  void store_late(EntryId id);
  bool store_late_alone(EntryId id, bool in_doubt_too);
  bool store_late_with_heads(EntryId id);
  void store_head(ItemId id);
  void store_in_flight(ItemId id);
  void submit_ready();
  void submit_on(std::size_t route);
  [[nodiscard]] bool may_join(const Item& item, std::size_t in_flight) const;
  void send(std::size_t route, std::vector<Message> messages);
  void store_instead(ItemId id);
  [[nodiscard]] Message new_message(ItemId id);
  void park_paused_routes();
  void park(ItemId id);
  void finish_if_done();
  void end_pass();
  [[nodiscard]] bool may_submit() const;
  [[nodiscard]] bool awaits_settles() const;
  /// Of a job route: makes jobs.
  [[nodiscard]] bool may_send(const RouteState& state) const;
  [[nodiscard]] bool any_route_wants_events() const;
  [[nodiscard]] bool another_route_wants_work(const RouteState& state) const;
  [[nodiscard]] bool reads_for_others() const;
  [[nodiscard]] bool is_catching_up() const;
  [[nodiscard]] bool nothing_moves() const;

  // --- relay_core_probes.cpp: one message must not stall a route
  void on_unavailable(ItemId id, AttemptId attempt, const Outcome& outcome);
  [[nodiscard]] MessageBlame::Rank rank_of(ItemId id) const;
  [[nodiscard]] ItemId best_probe(const RouteState& state) const;
  [[nodiscard]] bool is_free_to_try(ItemId id) const;
  void probe_early(RouteState& state);
  void turn_to_another_probe(RouteState& state);
  [[nodiscard]] bool seeks_probe(const RouteState& state) const;
  [[nodiscard]] bool probe_awaits_claim(const RouteState& state) const;
  void make_room_for_probe(RouteState& state);
  [[nodiscard]] bool postpone_failed_probe(ItemId id);
  void note_lost_window(RouteState& state, const std::vector<Doubtful>& lost);
  [[nodiscard]] bool goes_alone(const Item& item) const;

  // --- relay_core_runs.cpp: a busy aggregate need not wait for each answer
  void add_followers(Message& message, std::size_t limit);
  [[nodiscard]] bool may_send_runs(const RouteState& state) const;
  [[nodiscard]] std::vector<ItemId> end_run(AttemptId attempt);
  void complete_followers(const std::vector<ItemId>& run, std::size_t confirmed);

  // --- relay_core_fairness.cpp: a busy aggregate or a slow route must not starve the others
  void watch_for_starvation();
  void park_slow_routes();
  [[nodiscard]] bool parks_at_intake(ItemId id) const;
  void follow_polled_routes();
  void store_busy_lanes(RouteState& state, std::size_t events_in_memory);
  void relieve_claims(RouteState& state);
  bool ask_past_busy_lanes();
  [[nodiscard]] bool make_room_for_rows(std::size_t route);
  void forget_later_rows(const FewItems& lane);
  [[nodiscard]] std::vector<std::string> keys_with_rows(std::size_t route) const;
  void drop_known_rows(std::vector<DueDelivery>& deliveries) const;

  // --- relay_core_owed.cpp: a route that cannot keep up is owed its events
  void owe(EntryId id, std::size_t route, Order order);
  [[nodiscard]] bool owe_at_intake(EntryId id, std::size_t route);
  void detach_route(std::size_t route);
  void detach_paused_route(std::size_t route);
  Entry& add_owed_entry(ItemId id);
  void forget_owed(std::size_t route, Forget how_many);
  void reread_owed();
  void complete_owed(std::size_t route, Entry& entry);
  void watch_backlogs();
  [[nodiscard]] bool backlog_is_full(const RouteState& state) const;
  [[nodiscard]] Instant next_owed_read(const RouteState& state) const;
  [[nodiscard]] bool wants_owed(const RouteState& state) const;
  [[nodiscard]] bool owed_is_wanted() const;
  bool ask_owed();
  [[nodiscard]] OwedRequest owed_request(std::size_t route) const;
  [[nodiscard]] std::unordered_map<Seq, EntryId> entries_owing(std::size_t route) const;
  void take_owed(std::size_t route, const HeldBatch& page);
  [[nodiscard]] std::size_t index_of(const RouteState& state) const {
    return static_cast<std::size_t>(&state - routes_.data());
  }

  // --- relay_core_route_leases.cpp: beside processes with other routes
  [[nodiscard]] static bool is_route_lease(Partition number) {
    return number.value() >= RouteLeaseRequest::first_number;
  }
  [[nodiscard]] bool owns_partitions() const {
    return !holdings_.empty() && !is_route_lease(holdings_.begin()->first);
  }
  [[nodiscard]] RouteLeaseRequest route_lease_request();
  [[nodiscard]] std::vector<std::string> lacked_routes() const;
  void follow_route_rules(const std::optional<RouteGrant>& grant);
  void ask_for_owed_list();
  void take_owed_list(const std::vector<std::string>& owed);
  void leave_unneeded_routes(const RouteGrant& grant);
  [[nodiscard]] bool has_lease_for(const RouteState& state) const;
  [[nodiscard]] std::vector<Partition> partitions_for(const RouteState& state) const;
  [[nodiscard]] Lease lease_of(Partition number) const;
  [[nodiscard]] std::string route_leased_as(Partition number) const;
  void notify_of_leases(NoticeKind kind, std::vector<Partition> numbers, int crashes = 0);

  // --- relay_core_store.cpp: which call the store gets next
  void call_store();
  bool ask_lease();
  bool ask_settle();
  bool ask_held();
  [[nodiscard]] bool has_room_for_rows() const;
  void begin_due_round();
  bool ask_due();
  bool ask_overdue_rows();
  bool look_for_rows();
  void ask_for_rows(DueRequest request);
  bool ask_claim();
  bool ask_claim_in_turn();
  bool ask_mark();
  bool ask_overdue_mark();
  [[nodiscard]] SettleDraft take_overtakers();
  void give_settle();
  void ask_purge();
  [[nodiscard]] bool settle_is_due() const;
  [[nodiscard]] bool settle_waits() const;
  [[nodiscard]] bool gathers_marks() const;
  [[nodiscard]] bool has_room() const;
  [[nodiscard]] std::size_t read_limit() const;
  [[nodiscard]] std::size_t claim_limit() const;
  [[nodiscard]] bool may_read() const { return !holdings_.empty() && !error_ && !stopping_; }
  [[nodiscard]] bool held_is_wanted() const;
  [[nodiscard]] bool due_is_wanted() const;
  [[nodiscard]] bool claim_is_wanted() const;
  [[nodiscard]] bool may_purge() const;

  // --- relay_core_sharing.cpp: beside other relays
  [[nodiscard]] bool is_sharing() const { return options_.share && continuous_; }
  [[nodiscard]] std::size_t partitions_wanted() const;
  [[nodiscard]] Instant next_renewal(const input::Leased& leased) const;
  void follow_group(const Membership& group);
  [[nodiscard]] bool is_leaving(Partition partition) const;
  [[nodiscard]] bool hand_over_is_due() const;
  [[nodiscard]] std::vector<Lease> hand_over();
  [[nodiscard]] std::vector<Partition> partitions() const;
  [[nodiscard]] std::vector<Partition> partitions_to_read() const;
  [[nodiscard]] std::unordered_set<Seq> unsettled_events() const;
  void drop_reread(std::vector<ClaimedEvent>& events);

  const std::string owner_;
  const RelayOptions options_;
  IdGenerator* ids_;

  ByteBudget bytes_;
  StarvationWatch claim_watch_{options_.settle_patience / 4};
  ReadingDelay reading_delay_{options_.settle_patience};
  std::vector<RouteState> routes_;
  std::vector<SharedRoute> shared_routes_;
  std::vector<std::string> route_names_;  // of `routes_`, and then of all that were ever shared
  IdTable<ItemId, Item> items_;
  IdTable<EntryId, Entry> entries_;
  IdTable<AttemptId, ItemId> attempts_;  // in flight
  std::unordered_map<AttemptId, Orphan> orphans_;
  std::unordered_map<AttemptId, Run> runs_;  // by the attempt of their first message
  std::unordered_map<DeliveryId, ItemId> rows_in_memory_;
  std::deque<EntryId> complete_;                            // everything of them is decided
  std::deque<std::pair<Instant, EntryId>> partly_decided_;  // when to lose patience with the rest
  std::uint64_t last_item_ = 0;
  std::uint64_t last_entry_ = 0;
  std::uint64_t last_attempt_ = 0;

  std::map<Partition, Holding> holdings_;
  std::vector<Lease> fenced_;  // The store has refused these tokens since its last grant.
  bool foreign_partitions_ = false;
  NamesakeWatch namesake_{options_};
  Instant lease_until_{};
  Instant renew_at_{};
  std::size_t share_ = 0;           // of the partitions; none until the group is known
  std::vector<Partition> leaving_;  // held, and being handed over
  Instant leave_by_{};

  bool owes_ = false;  // the store keeps owed events and route leases
  std::int32_t partition_count_ = 1;
  OwedOrder owed_order_;
  bool lists_owed_ = false;  // the next grant tells which routes are owed events
  Instant list_owed_at_{};
  std::size_t owed_turn_ = 0;  // the route whose owed events were last asked for
  bool owed_before_settle_ = false;

  CrashWatch crash_watch_;
  bool told_of_suspicion_ = false;
  std::optional<ItemId> alone_;        // the next to be sent while crashes are suspected
  std::optional<ItemId> round_until_;  // the last item of the round, once all of it is in memory
  std::size_t round_open_ = 0;         // items of it that are not decided

  Reading reading_;
  PollPace pace_{options_};
  Seq highest_read_;
  Seq reread_up_to_;                     // `highest_read_` when a partition was last gained
  SettleDraft draft_;                    // what the next settle will hold
  std::optional<SettleDraft> settling_;  // what the store was given
  std::optional<Instant> drafted_at_;    // when the draft began
  SettleTrouble trouble_;
  std::optional<Instant> mark_stored_at_;
  Instant mark_overdue_at_{};

  PurgePlan purge_;
  DuePlan due_;
  bool more_events_ = true;  // a limit cut the last claim, or there has been none

  Instant now_{};  // of the step that is being taken
  bool active_ = false;
  bool continuous_ = false;
  bool stopping_ = false;
  Wants wants_;
  StoreCall call_ = StoreCall::none;
  std::optional<ClaimedBatch> arrived_;  // claimed, and to be taken up by the next step
  bool claim_before_settle_ = false;     // reading's turn, in continuous mode
  Seq held_after_;
  Instant claim_at_{};  // continuous mode: when to look again
  std::optional<Error> error_;
  PassReport report_;
  std::vector<Action> actions_;
};

}  // namespace postrider::core
