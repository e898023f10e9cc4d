// An operator edits the routes and deploys them in every way, while relays crash and freeze. Each
// relay is the real core, whose lease calls go through the real `RouteMember`.
#include <algorithm>
#include <array>
#include <deque>
#include <list>
#include <memory>
#include <span>
#include <utility>
#include <variant>

#include "base/try.hpp"
#include "core/relay/relay_core.hpp"
#include "core/routes/registration.hpp"
#include "testkit/simulation/deployment_checker.hpp"
#include "testkit/simulation/deployment_mutants.hpp"
#include "testkit/simulation/memory_registry.hpp"
#include "values/subscriber.hpp"

namespace postrider::simulation {
namespace {

using namespace std::chrono_literals;

class DeploymentWorld {
 public:
  explicit DeploymentWorld(Run& run) : run_(run) {
    tables_.routes().in_use = true;
    checker_.forbid_repeats('j');
    current_.routes.push_back(draw_route('p'));
    for (const char lineage : {'j', 'q'}) {
      if (choices_.chance(50)) current_.routes.push_back(draw_route(lineage));
    }
    previous_ = current_;
    if (choices_.chance(50)) down_.insert('p');
    // Whatever the names, a stop repeats what only one of two routes has sent, and an owner of
    // partitions repeats what it has in flight when another owner begins to lack a route.
    if (only_renames_ && !shares_ && !lineages_.contains('q')) checker_.forbid_repeats('p');
  }

  void play() {
    using Self = DeploymentWorld;
    constexpr auto moves = std::to_array<MoveOf<Self>>({{&Self::work, 8, true},
                                                        {&Self::write, 14, true},
                                                        {&Self::wait, 10, true},
                                                        {&Self::edit, 7, true},
                                                        {&Self::roll_back, 4, true},
                                                        {&Self::start_another, 4, false},
                                                        {&Self::stop_one, 4, true},
                                                        {&Self::crash, 2, false},
                                                        {&Self::freeze, 2, false},
                                                        {&Self::toggle_outage, 2, false},
                                                        {&Self::toggle_pause, 2, false}});
    start(current_);
    run_for(0ms);
    play_moves(*this, moves, choices_, history_);
    heal();
  }

 private:
  static constexpr milliseconds lease_time = 3s;
  static constexpr milliseconds term = 6 * lease_time;
  /// Rows outlast a crash for a term, and a reader looks at them twice in each.
  static constexpr milliseconds crash_shows_after = term + term / 2 + lease_time;
  static constexpr std::size_t most_relays = 4;
  static constexpr std::int32_t partitions = 2;

  struct Configuration {
    std::vector<DeployedRoute> routes;
    std::vector<std::string> retired;
  };

  struct Relay {
    std::string name;
    DeployedProcess* seen = nullptr;
    std::unique_ptr<core::RelayCore> core;
    std::unique_ptr<engine::RouteMember> member;
    std::deque<std::function<void()>> steps;  // store calls and their answers
    std::deque<std::pair<std::string, Message>> in_flight;
    std::optional<Instant> next_pass;
    Instant frozen_until;
    Instant leased_at;
    bool loops = true;
    bool is_worker = false;  // It has only a subscriber.
    bool is_stopping = false;
    bool has_ended = false;
  };

  // ---- the operator

  std::string fresh_name(char lineage) { return lineage + std::to_string(++names_); }
  std::string fresh_target(char lineage) { return fresh_name(lineage) + "-target"; }
  std::string draw_types() { return choices_.one_of({"a", "ab", "b", "abc", "bc"}); }
  DeployedRoute draw_route(char lineage) {
    if (!lineages_.insert(lineage).second) checker_.on_forked(lineage);
    return {fresh_name(lineage), fresh_target(lineage), draw_types()};
  }

  void edit() {
    previous_ = current_;
    for (auto edits = choices_.one_of({1, 1, 2}); edits > 0; --edits)
      only_renames_ ? rename(current_.routes.front(), true)
                    : edit_route(choices_.chance(30) ? choices_.one_of({'p', 'j', 'q'}) : focus_);
    deploy();
  }

  void edit_route(char lineage) {
    enum class Edit : std::uint8_t { filter, target, both, name, name_silently, remove };
    auto& routes = current_.routes;
    const auto route = std::ranges::find(routes, lineage, &DeployedRoute::lineage);
    if (route == routes.end()) return routes.push_back(draw_route(lineage));
    if (undeclared_.contains(route->name) && route->renamed_from.empty() && choices_.chance(60)) {
      route->renamed_from = undeclared_.at(route->name);
      return;
    }
    const auto kind = static_cast<Edit>(choices_.below(6));
    if (kind == Edit::filter || kind == Edit::both) route->types = draw_types();
    if (kind == Edit::target || kind == Edit::both) route->target = fresh_target(lineage);
    if (kind == Edit::name || kind == Edit::name_silently) rename(*route, kind == Edit::name);
    if (kind != Edit::remove || routes.size() == 1) return;
    if (choices_.chance(50)) {
      current_.retired.push_back(stored_name(route->name));
      checker_.on_retired(lineage);
    }
    routes.erase(route);
  }

  // A second rename may skip a name that no process has stored, and is then as good as undeclared.
  void rename(DeployedRoute& route, bool declares) {
    if (only_renames_ && !route.renamed_from.empty()) return;
    if (!declares || !route.renamed_from.empty()) checker_.on_forked(route.lineage());
    const auto former = std::exchange(route.name, fresh_name(route.lineage()));
    route.renamed_from.clear();
    (declares ? route.renamed_from : undeclared_[route.name]) = former;
  }

  void roll_back() {
    std::swap(previous_, current_);
    deploy();
  }

  void deploy() {
    if (subscribes_ && choices_.chance(30)) register_subscriber();
    if (choices_.chance(50)) write();
    if (choices_.chance(50)) run_for(1s);
    enum class Style : std::uint8_t { stop_first, canary, rolling };
    const auto style = static_cast<Style>(choices_.below(3));
    const auto old = living();
    if (style != Style::stop_first) start(current_);
    if (style == Style::canary) return;
    if (style == Style::rolling)
      choices_.chance(30) ? work() : run_for(choices_.one_of({0ms, 1500ms}));
    for (auto* const relay : old)
      stop(*relay);
    if (style == Style::rolling) return;
    run_for(0ms);
    start(current_);
    work();
  }

  void register_subscriber() {
    const auto found = std::ranges::find_if(current_.routes, &DeployedRoute::makes_jobs);
    if (found == current_.routes.end()) return;
    Relay migration;
    migration.name = "migration-" + std::to_string(++names_);
    migration.leased_at = run_.now();
    history_.note("{} registers {}: {}", migration.name, found->name, found->types);
    checker_.on_start(migration.name, {*found}).may_count_until = Instant::min();
    engine::RouteMemberOptions options{{}, {subscribers_owner, term}, false, 0ms};
    options.reconcile = [&](RouteRegistry& registry, const core::RoutePolicy& policy) {
      return core::register_subscribers(registry, {holder_of(*found, false).route}, policy);
    };
    acting_.push_back(&migration);
    if (engine::RouteMember(registry_, run_.clock, options).visit(no_wait_))
      checker_.on_registered(*found);
    acting_.pop_back();
  }

  void start_another() {
    auto configuration = choices_.chance(30) ? previous_ : current_;
    if (!only_renames_ && choices_.chance(40))
      configuration.routes = {choices_.take_from(configuration.routes)};
    start(configuration, only_renames_ || !choices_.chance(40));
  }

  void toggle_pause() {
    const auto& name = current_.routes[choices_.below(current_.routes.size())].name;
    const bool pauses = tables_.paused_routes().erase(name) == 0;
    if (pauses) tables_.paused_routes().insert(name);
    history_.note("{} is {}", name, pauses ? "paused" : "resumed");
  }

  void retry_dead_letters() {
    for (const auto* const open : tables_.open_deliveries()) {
      if (open->status != DeliveryStatus::failed) continue;
      auto row = *open;
      row.status = DeliveryStatus::pending;
      ++tables_.partition(tables_.event_of(row).partition).generation;
      tables_.write_delivery(std::move(row));
    }
  }

  // Relays that have the last configuration go on, so that no restart hides one that is stuck.
  void heal() {
    history_.note("faults end");
    down_.clear();
    tables_.paused_routes().clear();
    for (auto* const relay : living()) {
      relay->frozen_until = {};
      if (ends_with_passes_ || relay->seen->routes != current_.routes) stop(*relay);
    }
    run_for(1s);
    if (living().empty() && !ends_with_passes_) start(current_);
    while (std::ranges::any_of(relays_,
                               [&](const Relay& each) {
                                 return each.has_ended && each.seen->may_count_until > run_.now();
                               }) &&
           !history_.violation())
      run_for(1s);
    ends_with_passes_ ? drain_by_passes() : come_to_rest();
    checker_.check_end(current_.routes);
  }

  void drain_by_passes() {
    for (int passes = 0; passes < 200 && (passes == 0 || registry_.has_transfers() ||
                                          checker_.first_waiting_for(current_.routes));
         ++passes) {
      retry_dead_letters();
      start(current_, false);
      run_for(lease_time);
    }
  }

  // Transfers make a page in each transaction.
  void come_to_rest() {
    for (int rounds = 0, before = -1; rounds < 20 && before != registry_.transactions(); ++rounds) {
      before = registry_.transactions();
      retry_dead_letters();
      run_for(2 * lease_time);
    }
    write();
    const auto transactions = registry_.transactions();
    run_for(lease_time);
    // One more may begin to count an absence.
    if (registry_.transactions() > transactions + 1)
      history_.violate("G25", "the registry does not come to rest");
  }

  // ---- the surroundings

  void write() {
    for (auto count = choices_.one_of({1, 3}); count > 0; --count) {
      NewEvent event;
      event.type = choices_.one_of({"a", "b", "c"});
      event.aggregate = Aggregate{"order", std::to_string(choices_.below(3))};
      (void)store_->add({&event, 1}, no_wait_).value();
      history_.note("{} is written: type {}, order {}", tables_.events().size(), event.type,
                    event.aggregate->id);
    }
  }

  void toggle_outage() {
    const char lineage = choices_.one_of({'p', 'q'});
    if (down_.erase(lineage) == 0) down_.insert(lineage);
    history_.note("the targets of {} are {}", lineage, down_.contains(lineage) ? "down" : "up");
  }

  void stop_one() {
    if (auto* const relay = pick()) stop(*relay);
  }

  void crash() {
    auto* const relay = pick();
    if (relay == nullptr || only_renames_) return;
    history_.note("{} dies", relay->name);
    end(*relay, false);
  }

  void freeze() {
    auto* const relay = pick();
    if (relay == nullptr || only_renames_) return;
    const auto time = choices_.one_of({2s, 5s, 25s});
    history_.note("{} freezes for {} s", relay->name, time.count());
    relay->frozen_until = run_.now() + time;
  }

  void work() {
    auto* const relay = pick();
    for (auto turns = choices_.one_of({1, 3, 8, 20}); relay != nullptr && turns > 0; --turns)
      take_turn(*relay);
  }

  // The last moment is left to the next moves, which then meet relays in the middle of their work.
  void wait() {
    run_for(choices_.one_of({0ms, 0ms, 1000ms, 1000ms, 4000ms, choices_.chance(30) ? term : 0ms}));
    advance(1s);
  }

  void run_for(milliseconds time) {
    const auto until = run_.now() + time;
    for (int turns = 0; !history_.violation(); ++turns) {
      if (turns > most_turns_at_once) history_.violate("G25", "a relay spins without waiting");
      bool has_acted = false;
      for (auto& relay : relays_)
        has_acted = take_turn(relay) || has_acted;
      if (has_acted) continue;
      if (run_.now() >= until) return;
      advance(250ms);
      turns = 0;
    }
  }

  void advance(milliseconds time) {
    run_.advance(time);
    for (auto& relay : relays_) {
      if (run_.now() >= relay.leased_at + lease_time) relay.seen->is_heard = false;
    }
  }

  /// Between two statements of one relay, another may act, and the connection may break.
  Result<void> interrupt() {
    check_commit();
    if (acting_.size() == 1 && choices_.chance(race_percent_)) work();
    if (!choices_.chance(fault_percent_)) return {};
    history_.note("{} gets no answer", acting_.back()->name);
    return no_answer();
  }

  void check_commit() { checker_.on_commit(acting_.back()->leased_at); }

  // ---- a process

  std::vector<Relay*> living() {
    std::vector<Relay*> found;
    for (auto& relay : relays_) {
      if (!relay.has_ended) found.push_back(&relay);
    }
    return found;
  }

  Relay* pick() {
    auto all = living();
    return all.empty() ? nullptr : choices_.take_from(all);
  }

  [[nodiscard]] std::string stored_name(const std::string& name) const {
    return subscribes_ && name.starts_with('j') ? subscriber_route_name(name) : name;
  }

  [[nodiscard]] RouteHolder holder_of(const DeployedRoute& deployed, bool loops) const {
    RouteHolder holder;
    holder.owner = program_relays;
    holder.loops = loops;
    auto& route = holder.route;
    if (deployed.makes_jobs()) {
      JobPolicy policy;
      policy.job = policy.queue = deployed.target;
      if (subscribes_) {
        policy.job = deployed.name;
        holder.owner = subscribers_owner;
      }
      route = job_route(deployed.name, {}, policy);
    } else {
      route.destination = holder.destination = deployed.target;
    }
    route.name = stored_name(deployed.name);
    route.renamed_from = stored_name(deployed.renamed_from);
    route.timeout = lease_time;
    route.retry_delays = {1s};
    route.events.clear();
    for (const char type : deployed.types)
      route.events.emplace_back(1, type);
    return holder;
  }

  void start(const Configuration& configuration, bool loops = true) {
    if (living().size() == most_relays) return;
    auto& relay = relays_.emplace_back();
    relay.name = (loops ? "relay-" : "pass-") + std::to_string(relays_.size());
    relay.seen = &checker_.on_start(relay.name, configuration.routes);
    relay.next_pass = relay.leased_at = run_.now();
    relay.loops = loops;
    engine::RouteMemberOptions member;
    member.policy = {program_relays, term, loops, configuration.retired};
    member.work_time = 0ms;
    relay.is_worker = subscribes_ && loops &&
                      std::ranges::all_of(configuration.routes, &DeployedRoute::makes_jobs);
    if (relay.is_worker) member.reads = engine::Reads::without_relay;
    set_rule_hooks(run_, member);
    std::vector<Route> routes;
    for (const auto& each : configuration.routes) {
      history_.note("{} starts with {}: {} to {}{}{}", relay.name, each.name, each.types,
                    each.target, each.renamed_from.empty() ? "" : ", renamed from ",
                    each.renamed_from);
      routes.push_back(member.own.emplace_back(holder_of(each, loops)).route);
    }
    RelayOptions options;
    options.batch = batch_;
    options.lease_time = lease_time;
    options.probe_most = 2s;
    options.share = shares_ || relay.is_worker;
    relay.core = std::make_unique<core::RelayCore>(relay.name, options, routes, ids_, run_.random);
    relay.member = std::make_unique<engine::RouteMember>(registry_, run_.clock, std::move(member));
  }

  void stop(Relay& relay) {
    if (relay.has_ended || std::exchange(relay.is_stopping, true)) return;
    history_.note("{} is asked to stop", relay.name);
    if (!relay.next_pass) step(relay, core::input::Stop{});
  }

  void leave(Relay& relay) {
    history_.note("{} leaves", relay.name);
    relay.seen->is_heard = false;
    const bool has_left = static_cast<bool>(relay.member->leave(no_wait_));
    if (interrupt()) (void)store_->release(relay.core->leases_to_release(), no_wait_);
    end(relay, has_left);
  }

  void end(Relay& relay, bool has_left) {
    relay.has_ended = true;
    relay.seen->is_heard = false;
    relay.seen->may_count_until = has_left ? Instant::min() : run_.now() + crash_shows_after;
  }

  /// Returns whether the relay had anything to do.
  bool take_turn(Relay& relay) {
    if (relay.has_ended || relay.frozen_until > run_.now() ||
        std::ranges::count(acting_, &relay) > 0)
      return false;
    const auto due_at = relay.next_pass ? relay.next_pass : relay.core->wake_at();
    if (relay.steps.empty() && relay.in_flight.empty() &&
        due_at.value_or(Instant::max()) > run_.now())
      return false;
    acting_.push_back(&relay);
    if (!relay.steps.empty()) {
      relay.steps.front()();
      relay.steps.pop_front();
    } else if (!relay.in_flight.empty()) {
      transmit(relay);
    } else if (!std::exchange(relay.next_pass, std::nullopt)) {
      step(relay, core::input::Tick{});
    } else {
      relay.is_stopping ? leave(relay) : step(relay, core::input::Begin{relay.loops});
    }
    acting_.pop_back();
    return true;
  }

  void step(Relay& relay, core::Input input) {
    for (auto& asked : relay.core->step(std::move(input), run_.now())) {
      if (const auto* const submit = std::get_if<core::action::Submit>(&asked)) {
        const auto& target = relay.seen->routes[submit->route].target;
        for (const auto& message : submit->messages) {
          history_.note("{} sends {} to {}", relay.name, message.event->seq.value(), target);
          checker_.on_sent(target, *message.event);
          relay.in_flight.emplace_back(target, message);
        }
      } else if (std::holds_alternative<core::action::Done>(asked)) {
        relay.is_stopping = relay.is_stopping || !relay.loops;
        relay.next_pass = run_.now() + (relay.is_stopping ? 0ms : 250ms);
      } else if (!std::holds_alternative<core::action::Notify>(asked) &&
                 !std::holds_alternative<core::action::Purge>(asked)) {
        relay.steps.emplace_back([this, &relay, asked] {
          relay.steps.emplace_back(
              [this, &relay, answer = execute(relay, asked)] { step(relay, answer); });
          check_commit();
        });
      }
    }
  }

  void transmit(Relay& relay) {
    const auto [target, message] = std::move(relay.in_flight.front());
    relay.in_flight.pop_front();
    auto outcome = Outcome::confirmed();
    if (down_.contains(target.front())) {
      outcome = Outcome::unavailable("down", "");
    } else if (choices_.chance(refusal_percent_)) {
      history_.note("{} refuses {}", target, message.event->seq.value());
      outcome = choices_.chance(50) ? Outcome::refused("nacked", "") : Outcome::rejected("bad", "");
    } else {
      checker_.on_arrived(target, *message.event);
    }
    step(relay, core::input::Outcomes{{{message.attempt, outcome}}});
  }

  core::Input execute(Relay& relay, const core::Action& asked) {
    if (const auto* const claim = std::get_if<core::action::Claim>(&asked))
      return core::input::Claimed{store_->claim(claim->request, no_wait_).value()};
    if (const auto* const due = std::get_if<core::action::TakeDue>(&asked))
      return core::input::TookDue{store_->due(due->request, no_wait_).value()};
    if (const auto* const held = std::get_if<core::action::TakeHeld>(&asked))
      return core::input::TookHeld{store_->held(held->request, no_wait_).value()};
    if (const auto* const settle = std::get_if<core::action::Settle>(&asked)) {
      auto result = store_->settle(settle->request, no_wait_).value();
      history_.note("{} {}", relay.name, result.lost.empty() ? "settles" : "is fenced off");
      return core::input::Settled{std::move(result)};
    }
    return lease(relay, std::get<core::action::Lease>(asked));
  }

  void hand_over(Relay& relay, std::span<const Lease> leases) {
    const bool was_running = registry_.shows_running(relay.name);
    const bool has_failed =
        !run_.planted("hand_over_unprepared") && !relay.member->prepare_release(leases, no_wait_);
    history_.note("{} hands over", relay.name);
    (void)store_->release(leases, no_wait_);
    if (was_running && !has_failed && !registry_.shows_running(relay.name))
      history_.violate("G6", "{} looks dead, so its routes become absent", relay.name);
  }

  core::Input lease(Relay& relay, const core::action::Lease& asked) {
    if (!asked.release.empty()) hand_over(relay, asked.release);
    const auto take = [&](const LeaseRequest& request) -> Result<LeaseGrant> {
      POSTRIDER_TRY(interrupt());
      return store_->lease(request, no_wait_);
    };
    auto grant = relay.member->lease(asked.request, take, no_wait_);
    if (!grant) return core::input::StoreFailed{grant.error()};
    if (run_.planted("unequal_filters_not_suspended")) grant->suspended_routes.clear();
    relay.leased_at = run_.now();
    checker_.on_heard(*relay.seen);
    core::input::Leased leased{*std::move(grant), run_.now()};
    if (relay.is_worker) {
      leased.membership = Membership{0, 1, relay.member->leaves_reading() ? 0U : partitions};
    } else if (asked.attend) {
      auto group = living();
      std::erase_if(group, [](const Relay* each) {
        return !each->loops || each->is_worker || !each->seen->is_heard;
      });
      const auto rank = static_cast<std::size_t>(std::ranges::find(group, &relay) - group.begin());
      leased.membership = Membership{rank, group.size(), partitions};
    }
    return leased;
  }

  // One thread plays the whole run.
  static testing::Tables& tables_of(testing::MemoryDatabase& database) {
    const MutexLock lock(database.mutex);
    return database.tables;
  }

  Run& run_;
  Choices& choices_ = run_.choices;
  History& history_ = run_.history;
  /// No process fails, and the operator only declares renames of `p` and rolls them back.
  const bool only_renames_ = choices_.chance(10);
  const bool shares_ = choices_.chance(30);
  const char focus_ = choices_.one_of({'p', 'p', 'j'});  // Most edits concern this lineage.
  /// The job route is a subscriber, and its target is its queue.
  const bool subscribes_ = focus_ == 'j' && choices_.chance(50);
  const bool ends_with_passes_ = choices_.chance(10);
  const std::size_t batch_ = choices_.one_of({100U, 2U});
  const unsigned fault_percent_ = only_renames_ ? 0 : choices_.one_of({0U, 0U, 3U});
  const unsigned race_percent_ = choices_.one_of({0U, 15U});
  const unsigned refusal_percent_ = choices_.one_of({0U, 25U});
  const Deadline no_wait_ = Deadline::after({});
  IdGenerator ids_{run_.clock, run_.random};
  const std::shared_ptr<testing::MemoryDatabase> database_ =
      testing::make_memory_database(partitions, run_.clock, run_.random);
  testing::Tables& tables_ = tables_of(*database_);
  const std::unique_ptr<Store> store_ = testing::make_memory_store(database_);
  MemoryRegistry registry_{run_, tables_, [this] { return interrupt(); }};
  DeploymentChecker checker_{run_, tables_, subscribes_};

  Configuration current_;
  Configuration previous_;
  std::map<std::string, std::string> undeclared_;  // the former names of silent renames
  std::set<char> lineages_;
  std::set<char> down_;
  int names_ = 0;
  std::list<Relay> relays_;
  std::vector<Relay*> acting_;  // The second has interrupted the first.
};

}  // namespace

void play_deployment_world(Run& run) {
  DeploymentWorld(run).play();
}

}  // namespace postrider::simulation
