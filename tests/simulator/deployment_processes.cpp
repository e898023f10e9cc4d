#include "simulator/deployment_processes.hpp"

#include <algorithm>
#include <array>
#include <variant>

#include "base/try.hpp"
#include "core/routes/registration.hpp"
#include "engine/shared_routes.hpp"
#include "simulator/deployment_mutants.hpp"
#include "values/subscriber.hpp"

namespace postrider::simulation {
namespace {

using namespace std::chrono_literals;

constexpr std::int32_t deployed_partitions = 2;
constexpr milliseconds deployed_pause = 500ms;

Route definition_of(const DeployedRoute& deployed) {
  Route route;
  if (deployed.makes_jobs()) {
    JobPolicy policy;
    policy.job = deployed.is_subscriber ? deployed.name : deployed.target;
    policy.queue = deployed.target;
    policy.serial_key = "{aggregate_id}";
    route = job_route(deployed.name, {}, policy);
  } else {
    route.destination = deployed.target;
  }
  route.name = stored_name_of(deployed);
  route.renamed_from = deployed.renamed_from;
  if (deployed.is_subscriber && !route.renamed_from.empty())
    route.renamed_from = subscriber_route_name(route.renamed_from);
  route.timeout = deployed_lease_time;
  route.retry_delays = {1s};
  route.events.clear();
  for (const char type : deployed.types)
    route.events.emplace_back(1, type);
  return route;
}

}  // namespace

std::string stored_name_of(const DeployedRoute& route) {
  return route.is_subscriber ? subscriber_route_name(route.name) : route.name;
}

DeploymentSetup::DeploymentSetup(Choices& choices)
    : layout(static_cast<Layout>(choices.weighted(std::array{75U, 12U, 10U, 3U}))),
      only_renames(choices.chance(10) && layout == Layout::one_process),
      shares(choices.chance(30)),
      focus(choices.one_of({'p', 'p', 'j'})),
      subscribes(layout != Layout::one_process || (focus == 'j' && choices.chance(50))),
      ends_with_passes(choices.chance(10)),
      batch(choices.one_of({100U, 2U})),
      fault_percent(is_calm() ? 0 : choices.one_of({0U, 0U, 3U})),
      race_percent(choices.one_of({0U, 15U})),
      refusal_percent(choices.one_of({0U, 25U})),
      page_size(choices.one_of({100U, 1U, 2U})) {}

DeploymentProcesses::DeploymentProcesses(Run& run, const DeploymentSetup& setup)
    : run_(run),
      setup_(setup),
      database_(testing::make_memory_database(deployed_partitions, run.clock, run.random)),
      tables_(database_->unlocked_tables()) {
  tables_.routes().in_use = true;
}

// ---- starting and stopping

engine::RouteMemberOptions DeploymentProcesses::member_options(const Process& process) {
  const bool is_from_flag = process.kind == Kind::flag_loop || process.kind == Kind::flag_pass;
  const std::string owner = process.kind == Kind::app ? "relay of app" : program_relays;
  engine::RouteMemberOptions options;
  options.policy = {process.is_worker ? subscribers_owner : owner, deployed_term, process.loops()};
  for (const auto& route : process.seen->configuration.retired)
    options.policy.retired.push_back(stored_name_of(route));
  options.stores_routes = process.seen->stores_routes;
  options.work_time = 0ms;
  if (process.is_worker) options.reads = engine::Reads::without_relay;
  for (const auto& each : process.routes()) {
    auto& holder = options.own.emplace_back();
    holder.owner = each.is_subscriber ? subscribers_owner : owner;
    holder.route = definition_of(each);
    if (each.is_subscriber && !each.renamed_from.empty())
      holder.route = core::with_stored_predecessor(registry_.snapshot(), holder.route);
    holder.loops = process.loops();
    holder.is_from_flag = is_from_flag;
    if (!each.makes_jobs()) holder.destination = each.target;
  }
  set_rule_hooks(run_, checker_, options);
  return options;
}

void DeploymentProcesses::start(const DeployedConfiguration& configuration, Kind kind) {
  constexpr auto kinds =
      std::to_array<const char*>({"relay-", "pass-", "flag-", "flag-pass-", "app-", "bare-"});
  if (living_.size() == (setup_.layout == DeploymentSetup::Layout::one_process ? 4 : 5)) return;
  auto& process = *living_.emplace_back(&processes_.emplace_back());
  const auto& deployed = configuration.routes;
  process.kind = kind;
  process.is_worker =
      kind == Kind::loop && std::ranges::all_of(deployed, &DeployedRoute::is_subscriber);
  const std::string name = process.is_worker ? "worker-" : kinds.at(static_cast<std::size_t>(kind));
  const bool stores = kind != Kind::bare;
  process.seen = &checker_.on_start({name + std::to_string(++started_), configuration, stores});
  process.next_pass = process.leased_at = run_.now();
  std::vector<Route> routes;
  for (const auto& each : deployed) {
    history_.note("{} starts with {}: {} to {}{}{}", process.name(), stored_name_of(each),
                  each.types, each.target, each.renamed_from.empty() ? "" : ", renamed from ",
                  each.renamed_from);
    routes.push_back(definition_of(each));
  }
  for (const auto& each : configuration.retired)
    history_.note("{} retires {}", process.name(), each.name);
  RelayOptions options;
  options.batch = setup_.batch;
  options.lease_time = deployed_lease_time;
  options.probe_most = 2s;
  options.share = (setup_.shares && kind != Kind::bare) || process.is_worker;
  process.core =
      std::make_unique<core::RelayCore>(process.name(), options, routes, ids_, run_.random);
  if (kind == Kind::bare) return;
  process.member =
      std::make_unique<engine::RouteMember>(registry_, run_.clock, member_options(process));
}

void DeploymentProcesses::stop(Process& process) {
  if (process.has_ended() || std::exchange(process.is_stopping, true)) return;
  history_.note("{} is asked to stop", process.name());
  if (!process.next_pass) step(process, core::input::Stop{});
}

void DeploymentProcesses::crash(Process& process) {
  history_.note("{} dies", process.name());
  end(process, false);
}

void DeploymentProcesses::leave(Process& process) {
  history_.note("{} leaves", process.name());
  process.seen->is_heard = false;
  const bool has_left = !process.member || process.member->leave(no_wait_);
  if (interrupt()) (void)store_->release(process.core->leases_to_release(), no_wait_);
  end(process, has_left);
}

void DeploymentProcesses::end(Process& process, bool has_left) {
  process.seen->is_heard = false;
  process.seen->ended_at = run_.now();
  process.seen->has_left = has_left;
  std::erase(living_, &process);
}

bool DeploymentProcesses::call_once(const std::string& caller, const DeployedRoute& route,
                                    const std::function<Result<void>()>& call) {
  Process process;
  process.leased_at = run_.now();
  process.seen = &checker_.on_start({.name = caller + std::to_string(++started_),
                                     .configuration = {{route}},
                                     .ended_at = run_.now(),
                                     .has_left = true,
                                     .only_registers = true});
  history_.note("{} registers {}: {}", process.name(), route.name, route.types);
  acting_.push_back(&process);
  const bool is_stored = static_cast<bool>(call());
  acting_.pop_back();
  if (is_stored) checker_.on_registered(route);
  return is_stored;
}

void DeploymentProcesses::subscribe(const DeployedRoute& subscriber) {
  engine::RouteMemberOptions options{{}, {subscribers_owner, deployed_term}, false, 0ms};
  options.reconcile = [&](RouteRegistry& registry, const core::RoutePolicy& policy) {
    return core::register_subscribers(registry, {definition_of(subscriber)}, policy);
  };
  call_once("migration-", subscriber,
            [&] { return engine::RouteMember(registry_, run_.clock, options).visit(no_wait_); });
}

void DeploymentProcesses::migrate(const DeployedRoute& route) {
  engine::RouteMemberOptions options{{}, {program_relays, deployed_term}, false, 0ms};
  options.reconcile = [&](RouteRegistry& registry, const core::RoutePolicy& policy) {
    if (run_.planted("migration_registers_nothing")) return core::reconcile(registry, policy);
    return core::register_routes(registry, {definition_of(route)}, policy, "file");
  };
  call_once("migration-", route,
            [&] { return engine::RouteMember(registry_, run_.clock, options).visit(no_wait_); });
}

bool DeploymentProcesses::store_handlers(const DeployedRoute& handlers) {
  const auto store = [&](RouteRegistry& registry, engine::RegistryTransaction& /*open*/) {
    core::store_handlers(registry, "app", "app", {definition_of(handlers)});
    return Result<void>();
  };
  return call_once("app-", handlers, [&] { return registry_.change(store, no_wait_); });
}

// ---- taking turns

std::vector<DeploymentProcesses::Process*> DeploymentProcesses::living() {
  return living_;
}

DeploymentProcesses::Process* DeploymentProcesses::pick() {
  return living_.empty() ? nullptr : living_[choices_.below(living_.size())];
}

bool DeploymentProcesses::has_recent_end() const {
  return std::ranges::any_of(processes_, [&](const Process& each) {
    return each.has_ended() && each.seen->may_count_until() > run_.now();
  });
}

void DeploymentProcesses::write() {
  for (auto count = choices_.one_of({1, 3}); count > 0; --count) {
    NewEvent event;
    event.type = choices_.one_of({"a", "b", "c"});
    event.aggregate = Aggregate{"order", std::to_string(choices_.below(3))};
    (void)store_->add({&event, 1}, no_wait_).value();
    checker_.on_written();
    history_.note("{} is written: type {}, order {}", tables_.events().size(), event.type,
                  event.aggregate->id);
  }
}

void DeploymentProcesses::work() {
  auto* const process = pick();
  for (auto turns = choices_.one_of({1, 3, 8, 20}); process != nullptr && turns > 0; --turns)
    take_turn(*process);
}

void DeploymentProcesses::run_for(milliseconds time) {
  const auto until = run_.now() + time;
  for (int turns = 0; !history_.violation(); ++turns) {
    if (turns > most_turns_at_once) history_.violate("G25", "a relay spins without waiting");
    bool has_acted = false;
    for (auto* const process : living())
      has_acted = take_turn(*process) || has_acted;
    if (has_acted) continue;
    if (run_.now() >= until) return;
    advance(deployed_pause);
    turns = 0;
  }
}

void DeploymentProcesses::advance(milliseconds time) {
  run_.advance(time);
  for (auto* const process : living_) {
    if (run_.now() >= process->leased_at + deployed_lease_time) process->seen->is_heard = false;
  }
}

/// Between two statements of one process, another may act, and the connection may break.
Result<void> DeploymentProcesses::interrupt() {
  check_commit();
  if (acting_.size() == 1 && choices_.chance(setup_.race_percent)) work();
  if (!choices_.chance(setup_.fault_percent)) return {};
  history_.note("{} gets no answer", acting_.back()->name());
  return no_answer();
}

void DeploymentProcesses::check_commit() {
  checker_.on_commit(*acting_.back()->seen, acting_.back()->leased_at);
}

bool DeploymentProcesses::take_turn(Process& process) {
  if (process.has_ended() || process.frozen_until > run_.now() ||
      std::ranges::count(acting_, &process) > 0)
    return false;
  if (process.steps.empty() && process.in_flight.empty()) {
    const auto due_at = process.next_pass ? process.next_pass : process.core->wake_at();
    if (due_at.value_or(Instant::max()) > run_.now()) return false;
  }
  acting_.push_back(&process);
  if (!process.steps.empty()) {
    process.steps.front()();
    process.steps.pop_front();
  } else if (!process.in_flight.empty()) {
    transmit(process);
  } else if (!std::exchange(process.next_pass, std::nullopt)) {
    step(process, core::input::Tick{});
  } else {
    process.is_stopping ? leave(process) : step(process, core::input::Begin{process.loops()});
  }
  acting_.pop_back();
  return true;
}

// ---- what the engine would do

void DeploymentProcesses::step(Process& process, core::Input input) {
  for (auto& asked : process.core->step(std::move(input), run_.now())) {
    if (const auto* const submit = std::get_if<core::action::Submit>(&asked)) {
      const auto& route = process.routes()[submit->route];
      for (const auto& message : submit->messages) {
        history_.note("{} sends {} to {}", process.name(), message.event->seq.value(),
                      route.target);
        checker_.on_sent(route, *message.event, process.leased_at);
        process.in_flight.push_back({submit->route, message, checker_.sum_of_tokens()});
      }
    } else if (std::holds_alternative<core::action::Done>(asked)) {
      process.is_stopping = process.is_stopping || !process.loops();
      process.next_pass = run_.now() + (process.is_stopping ? 0ms : deployed_pause);
    } else if (!std::holds_alternative<core::action::Notify>(asked) &&
               !std::holds_alternative<core::action::Purge>(asked)) {
      process.steps.emplace_back([this, &process, action = std::move(asked)] {
        process.steps.emplace_back([this, &process, answer = execute(process, action)]() mutable {
          step(process, std::move(answer));
        });
      });
    }
  }
}

void DeploymentProcesses::transmit(Process& process) {
  const auto [index, message, tokens] = std::move(process.in_flight.front());
  process.in_flight.pop_front();
  const auto& route = process.routes()[index];
  auto outcome = Outcome::confirmed();
  if (down_.contains(route.lineage())) {
    outcome = Outcome::unavailable("down", "");
  } else if (choices_.chance(setup_.refusal_percent)) {
    history_.note("{} refuses {}", route.target, message.event->seq.value());
    outcome = choices_.chance(50) ? Outcome::refused("nacked", "") : Outcome::rejected("bad", "");
  } else {
    checker_.on_arrived(*process.seen, route, *message.event, tokens);
  }
  step(process, core::input::Outcomes{{{message.attempt, outcome}}});
}

core::Input DeploymentProcesses::execute(Process& process, const core::Action& asked) {
  if (const auto* const claim = std::get_if<core::action::Claim>(&asked))
    return core::input::Claimed{store_->claim(claim->request, no_wait_).value()};
  if (const auto* const due = std::get_if<core::action::TakeDue>(&asked))
    return core::input::TookDue{store_->due(due->request, no_wait_).value()};
  if (const auto* const held = std::get_if<core::action::TakeHeld>(&asked))
    return core::input::TookHeld{store_->held(held->request, no_wait_).value()};
  if (const auto* const settle = std::get_if<core::action::Settle>(&asked)) {
    auto result = store_->settle(settle->request, no_wait_).value();
    history_.note("{} {}", process.name(), result.lost.empty() ? "settles" : "is fenced off");
    check_commit();
    if (result.lost.empty()) checker_.on_settled(*process.seen);
    return core::input::Settled{std::move(result)};
  }
  return lease(process, std::get<core::action::Lease>(asked));
}

void DeploymentProcesses::hand_over(Process& process, std::span<const Lease> leases) {
  const bool was_running = registry_.shows_running(process.name());
  const bool has_failed = process.member && !run_.planted("hand_over_unprepared") &&
                          !process.member->prepare_release(leases, no_wait_);
  history_.note("{} hands over", process.name());
  (void)store_->release(leases, no_wait_);
  if (was_running && !has_failed && !registry_.shows_running(process.name()))
    history_.violate("G6", "{} looks dead, so its routes become absent", process.name());
}

Result<LeaseGrant> DeploymentProcesses::take_leases(Process& process, const LeaseRequest& request) {
  const auto take = [&](const LeaseRequest& limited) -> Result<LeaseGrant> {
    POSTRIDER_TRY(interrupt());
    return store_->lease(limited, no_wait_);
  };
  if (process.member) return process.member->lease(request, take, no_wait_);
  auto grant = POSTRIDER_TRY(take(request));
  const auto read = [&]() -> Result<std::string> {
    POSTRIDER_TRY(interrupt());
    return registry_.stored_routes();
  };
  POSTRIDER_TRY(engine::share_stored_routes(read, grant, process.known_leases));
  return grant;
}

core::Input DeploymentProcesses::lease(Process& process, const core::action::Lease& asked) {
  if (!asked.release.empty()) hand_over(process, asked.release);
  auto grant = take_leases(process, asked.request);
  if (!grant) return core::input::StoreFailed{grant.error()};
  if (run_.planted("unequal_filters_not_suspended")) grant->suspended_routes.clear();
  process.leased_at = run_.now();
  checker_.on_heard(*process.seen);
  core::input::Leased leased{*std::move(grant), run_.now()};
  if (process.is_worker) {
    registry_.fetch_backlogs();
    check_commit();
    const auto partitions = process.member->leaves_reading() ? 0U : deployed_partitions;
    leased.membership = Membership{0, 1, partitions};
  } else if (asked.attend) {
    auto group = living();
    std::erase_if(group, [](const Process* each) {
      return !each->loops() || each->is_worker || !each->member || !each->seen->is_heard;
    });
    const auto rank = static_cast<std::size_t>(std::ranges::find(group, &process) - group.begin());
    leased.membership = Membership{rank, group.size(), deployed_partitions};
  }
  return leased;
}

}  // namespace postrider::simulation
