// G6. One relay has a backlog in trouble on route `a`. The events of a bystander, which is another
// aggregate, route or job queue, are written behind it and have to arrive within a bound.
//
// Nothing else fails here. The relay world checks that no fault loses or reorders an event.
#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/relay/relay_core.hpp"
#include "simulator/world.hpp"
#include "stores/memory/memory_database.hpp"
#include "stores/memory/memory_store.hpp"

namespace postrider::simulation {
namespace {

using namespace std::chrono_literals;

/// Twice `settle_timeout`, counted from when an event or its retry is due.
constexpr milliseconds bystander_bound = 2s;
constexpr milliseconds bystander_delay = 300ms;
/// `batch_bytes` is so small here that each of the two routes may hold only three pages of 16.
constexpr std::size_t max_owed_in_memory = 96;
constexpr unsigned large_batch = 100;

/// The first four concern the whole route, and the others only its messages.
enum class Plight : std::uint8_t {
  slow,
  silent,
  throttled,
  down,
  rejected,
  refused,
  delayed,
  busy
};
constexpr auto plight_names = std::to_array<std::string_view>(
    {"slow", "silent", "throttled", "down", "rejected", "refused", "delayed", "busy"});

enum class Bystander : std::uint8_t { route, route_of_all_events, queue, aggregate };
constexpr auto bystander_names = std::to_array<std::string_view>(
    {"another route", "another route that takes all events", "a job queue", "another aggregate"});

/// How the bystander's events on route `b` come to be stored deliveries.
enum class Detour : std::uint8_t { none, retry, timer };

class BystanderWorld {
 public:
  explicit BystanderWorld(Run& run)
      : run_(run),
        plight_(static_cast<Plight>(run.choices.below(plight_names.size()))),
        bystander_(static_cast<Bystander>(run.choices.below(plight_ > Plight::down ? 4 : 3))),
        detour_(static_cast<Detour>(run.choices.below(bystander_ < Bystander::queue ? 3 : 1))),
        call_time_(run.choices.one_of({1ms, 5ms})),
        answer_time_(run.choices.one_of({1000ms, 400ms})),
        keys_(plight_ == Plight::busy ? 1 : run.choices.one_of({1000U, 40U, 3U, 0U})),
        payload_bytes_(run.choices.one_of({0U, 400U})),
        options_(draw_options()),
        core_{"relay", options_, draw_routes(), ids_, run.random} {
    const auto database = testing::make_memory_database(1, run.clock, run.random);
    store_ = testing::make_memory_store(database);
    const MutexLock lock(database->mutex);
    database->tables.routes().in_use = run.choices.chance(70);
    if (bystander_ == Bystander::aggregate || !run.choices.chance(30)) return;
    run.history.note("two relays have crashed");
    database->tables.partition(Partition(0)).suspicion.crashes = core::CrashWatch::alone_from;
    // One message is in flight at a time, so reading, sending and a retry may each wait for one.
    bound_ += 3 * (plight_ == Plight::silent ? Route().timeout : answer_time_);
  }

  void play() {
    run_.history.note("route a has a backlog that is {}, and the bystander is {}",
                      plight_names.at(static_cast<std::size_t>(plight_)),
                      bystander_names.at(static_cast<std::size_t>(bystander_)));
    write_backlog();
    for (const auto after : {0ms, 1500ms, 3700ms}) {
      ++unwritten_;
      schedule(after, [this] { write_bystander(); });
    }
    step(core::input::Begin{true});
    while (!run_.history.violation() && (unwritten_ > 0 || !awaited_.empty()))
      take_turn();
  }

 private:
  [[nodiscard]] RelayOptions draw_options() const {
    RelayOptions options;
    options.batch = run_.choices.one_of({8U, 4U, payload_bytes_ == 0 ? large_batch : 8U});
    options.batch_bytes = 2048;
    options.sleep = 200ms;
    if (run_.planted("slow_route_fills_memory")) options.settle_patience = 1h;
    return options;
  }

  [[nodiscard]] std::vector<Route> draw_routes() const {
    Route troubled;
    troubled.name = "a";
    troubled.destination = "simulated:";
    troubled.events = {"backlog", "beside"};
    troubled.window = run_.choices.one_of({2U, 4U});
    troubled.pipeline = false;
    troubled.retry_delays = {1min};
    if (bystander_ == Bystander::aggregate) return {troubled};
    auto other = troubled;
    troubled.events = {"backlog"};
    other.name = "b";
    other.window = 100;
    other.retry_delays = {bystander_delay};
    if (bystander_ == Bystander::route) other.events = {"beside"};
    if (bystander_ == Bystander::queue) {
      JobPolicy policy;
      policy.job = policy.queue = "work";
      other = job_route("b", {"beside"}, policy, Order::none);
    }
    return {troubled, other};
  }

  // The circuit judges a route by its last 64 answers.
  void write_backlog() {
    const bool fails = plight_ == Plight::rejected || plight_ == Plight::refused;
    std::vector<NewEvent> events((fails ? 90 : 50) + (options_.batch == large_batch ? 200 : 0));
    for (std::size_t i = 0; i < events.size(); ++i) {
      events[i].type = "backlog";
      events[i].payload.assign(payload_bytes_, 'x');
      if (keys_ > 0) events[i].aggregate = Aggregate{"order", std::to_string(i % keys_)};
      if (plight_ == Plight::delayed) events[i].available_at = run_.clock.wall() + 1h;
    }
    const bool is_awaited =
        bystander_ == Bystander::route_of_all_events && plight_ != Plight::delayed;
    const auto ids = store_->add(events, no_wait_).value();
    for (const auto& id : ids) {
      if (is_awaited) await(id, 0ms);
    }
  }

  void write_bystander() {
    NewEvent event;
    event.type = "beside";
    event.aggregate = Aggregate{"bystander", std::to_string(--unwritten_)};
    if (detour_ == Detour::timer) event.available_at = run_.clock.wall() + bystander_delay;
    const auto id = store_->add({&event, 1}, no_wait_).value().front();
    run_.history.note("the bystander writes an event");
    if (detour_ == Detour::retry) to_refuse_.insert(id);
    await(id, detour_ == Detour::none ? 0ms : bystander_delay);
  }

  void await(const EventId& id, milliseconds due_in) {
    awaited_.insert(id);
    schedule(due_in + bound_, [this, id] {
      if (!awaited_.contains(id)) return;
      run_.history.violate("G6", "an event of the bystander still waits {} ms after it was due",
                           bound_.count());
    });
  }

  void schedule(milliseconds after, std::function<void()> happening) {
    agenda_.emplace(run_.now() + after, std::move(happening));
  }

  void take_turn() {
    const auto next = agenda_.begin()->first;
    const auto wake_at = core_.wake_at();
    const bool wakes = wake_at && *wake_at < next;
    const auto wait = std::chrono::ceil<milliseconds>((wakes ? *wake_at : next) - run_.now());
    if (wait > 0ms) {
      run_.advance(wait);
      turns_at_once_ = 0;
    } else if (++turns_at_once_ > most_turns_at_once) {
      return run_.history.violate("G25", "the relay spins without waiting");
    }
    wakes ? step(core::input::Tick{}) : agenda_.extract(agenda_.begin()).mapped()();
  }

  void step(core::Input input) {
    for (auto& action : core_.step(std::move(input), run_.now()))
      std::visit([this](auto& asked) { execute(asked); }, action);
  }

  void prepare(core::input::Leased& leased) const {
    leased.asked_at = run_.now();
    if (is_suspicious_ && run_.planted("suspicion_serves_one_route"))
      leased.grant.paused_routes = {"b"};
  }

  // The relay gets copies of its own, so what it holds shows in which copies are still alive.
  void prepare(core::input::TookHeld& took) {
    std::erase_if(owed_events_, [](const auto& event) { return event.expired(); });
    for (auto& owed : took.batch.events) {
      owed.claimed.event = std::make_shared<const Event>(*owed.claimed.event);
      owed_events_.emplace_back(owed.claimed.event);
    }
    if (owed_events_.size() > max_owed_in_memory)
      run_.history.violate("G25", "the relay holds {} owed events", owed_events_.size());
  }

  template <class Answer, class Request, class Call>
  void call_store(Request request, Call call) {
    schedule(call_time_, [this, request = std::move(request), call] {
      Answer answer{std::invoke(call, *store_, request, no_wait_).value()};
      if constexpr (requires { this->prepare(answer); }) prepare(answer);
      step(std::move(answer));
    });
  }

  void execute(core::action::Lease& asked) {
    call_store<core::input::Leased>(std::move(asked.request), &Store::lease);
  }
  void execute(core::action::Claim& asked) {
    call_store<core::input::Claimed>(std::move(asked.request), &Store::claim);
  }
  void execute(core::action::TakeDue& asked) {
    call_store<core::input::TookDue>(std::move(asked.request), &Store::due);
  }
  void execute(core::action::TakeHeld& asked) {
    if (run_.planted("small_events_not_counted")) asked.request.limit = options_.batch;
    call_store<core::input::TookHeld>(std::move(asked.request), &Store::held);
  }
  void execute(core::action::Settle& asked) {
    for (const auto& row : asked.request.deliveries) {
      if (row.job) awaited_.erase(row.event_id);
    }
    call_store<core::input::Settled>(std::move(asked.request), &Store::settle);
  }
  void execute(core::action::Notify& asked) {
    if (asked.notice.event_seq) return;
    if (asked.notice.kind == NoticeKind::crashes_suspected) is_suspicious_ = true;
    if (asked.notice.kind == NoticeKind::crashes_cleared) is_suspicious_ = false;
    run_.history.note("the relay logs {} {}", to_string(asked.notice.kind), asked.notice.route);
  }
  void execute(core::action::Purge& /*asked*/) {}
  void execute(core::action::Done& /*asked*/) {}

  void execute(core::action::Submit& asked) {
    for (const auto& message : asked.messages) {
      const bool suffers = asked.route == 0 && message.event->type == "backlog";
      auto [after, outcome] = suffers ? answer_backlog(message) : answer_bystander(*message.event);
      schedule(after, [this, answer = MessageOutcome{message.attempt, std::move(outcome)}] {
        step(core::input::Outcomes{{answer}});
      });
    }
  }

  [[nodiscard]] std::pair<milliseconds, Outcome> answer_backlog(const Message& message) const {
    switch (plight_) {
      case Plight::silent:
        return {message.timeout, Outcome::unknown("timed_out", "")};
      case Plight::throttled:
        return {answer_time_, Outcome::throttled(1s, "")};
      case Plight::down:
        return {1ms, Outcome::unavailable("down", "")};
      case Plight::rejected:
        return {1ms, Outcome::rejected("http_400", "")};
      case Plight::refused:
        return {1ms, Outcome::refused("http_404", "")};
      case Plight::slow:
      case Plight::delayed:
      case Plight::busy:
        break;
    }
    return {answer_time_, Outcome::confirmed()};
  }

  std::pair<milliseconds, Outcome> answer_bystander(const Event& event) {
    if (to_refuse_.erase(event.id) > 0) return {1ms, Outcome::refused("nacked", "")};
    run_.history.note("event {} reaches the bystander", event.seq.value());
    awaited_.erase(event.id);
    return {1ms, Outcome::confirmed()};
  }

  Run& run_;
  const Plight plight_;
  const Bystander bystander_;
  const Detour detour_;
  const milliseconds call_time_;
  const milliseconds answer_time_;
  const std::size_t keys_;  // of the backlog; 0: its events have no aggregate
  const std::size_t payload_bytes_;
  const RelayOptions options_;
  const Deadline no_wait_ = Deadline::after({});
  IdGenerator ids_{run_.clock, run_.random};
  std::unique_ptr<Store> store_;
  core::RelayCore core_;

  std::multimap<Instant, std::function<void()>> agenda_;
  std::set<EventId> awaited_;
  std::set<EventId> to_refuse_;
  std::vector<std::weak_ptr<const Event>> owed_events_;
  milliseconds bound_ = bystander_bound;
  bool is_suspicious_ = false;
  int unwritten_ = 0;
  int turns_at_once_ = 0;
};

}  // namespace

void play_bystander_world(Run& run) {
  BystanderWorld(run).play();
}

}  // namespace postrider::simulation
