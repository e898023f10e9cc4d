#include "simulator/deployment_operator.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

namespace postrider::simulation {

using namespace std::chrono_literals;

DeploymentOperator::DeploymentOperator(Run& run, const DeploymentSetup& setup,
                                       DeploymentProcesses& processes)
    : setup_(setup), processes_(processes), choices_(run.choices), history_(run.history) {
  current_.routes.push_back(draw_route('p'));
  if (choices_.chance(50) || setup_.layout != DeploymentSetup::Layout::one_process)
    current_.routes.push_back(draw_route('j'));
  if (choices_.chance(50)) current_.routes.push_back(draw_route('q'));
  previous_ = current_;
}

// ---- editing

DeployedRoute DeploymentOperator::draw_route(char lineage) {
  return {fresh_name(lineage), fresh_target(lineage), draw_types(), "",
          lineage == 'j' && setup_.subscribes};
}

DeployedRoute* DeploymentOperator::find(char lineage) {
  const auto route = std::ranges::find(current_.routes, lineage, &DeployedRoute::lineage);
  return route == current_.routes.end() ? nullptr : &*route;
}

void DeploymentOperator::edit() {
  previous_ = current_;
  for (auto edits = choices_.one_of({1, 1, 2}); edits > 0; --edits) {
    if (setup_.only_renames) {
      if (find('p')->renamed_from.empty()) rename(*find('p'), true);
    } else {
      edit_route(choices_.chance(30) ? choices_.one_of({'p', 'j', 'q'}) : setup_.focus);
    }
  }
  deploy();
}

void DeploymentOperator::edit_route(char lineage) {
  enum class Edit : std::uint8_t { filter, target, both, name, name_silently, remove };
  auto* const route = find(lineage);
  if (route == nullptr) return current_.routes.push_back(draw_route(lineage));
  if (undeclared_.contains(route->name) && route->renamed_from.empty() && choices_.chance(60)) {
    route->renamed_from = undeclared_.at(route->name);
    return;
  }
  const auto kind = static_cast<Edit>(choices_.below(6));
  if (kind == Edit::filter || kind == Edit::both) route->types = draw_types();
  if (kind == Edit::target || kind == Edit::both) route->target = fresh_target(lineage);
  if (kind == Edit::name || kind == Edit::name_silently) rename(*route, kind == Edit::name);
  if (kind != Edit::remove || current_.routes.size() == 1) return;
  if (choices_.chance(50)) current_.retired.push_back(*route);
  std::erase(current_.routes, DeployedRoute(*route));
}

void DeploymentOperator::rename(DeployedRoute& route, bool declares) {
  const auto former = std::exchange(route.name, fresh_name(route.lineage()));
  route.renamed_from.clear();
  (declares ? route.renamed_from : undeclared_[route.name]) = former;
}

void DeploymentOperator::migrate_and_deploy() {
  const char lineage = choices_.one_of({'q', 'j', 'p'});
  if (processes_.checker().is_declared(lineage)) return;
  previous_ = current_;
  if (find(lineage) == nullptr) current_.routes.push_back(draw_route(lineage));
  const auto route = *find(lineage);
  route.is_subscriber ? processes_.subscribe(route) : processes_.migrate(route);
  processes_.write();
  if (choices_.chance(70)) deploy();
}

void DeploymentOperator::roll_back() {
  std::swap(previous_, current_);
  deploy();
}

void DeploymentOperator::toggle_route() {
  const auto* const route = find(deleted_ ? deleted_->lineage() : choices_.one_of({'j', 'p'}));
  auto returning = std::exchange(deleted_, std::nullopt);
  if (returning && route == nullptr) {
    previous_ = current_;
    returning->types = draw_types();
    std::erase_if(current_.retired, [&](const auto& each) { return each.name == returning->name; });
    current_.routes.push_back(*returning);
    deploy();
  } else if (route != nullptr && current_.routes.size() > 1) {
    previous_ = current_;
    std::erase(current_.routes, deleted_.emplace(*route));
    deploy();
  }
}

void DeploymentOperator::widen_subscriber() {
  auto* const route = find('j');
  if (route == nullptr || !route->is_subscriber) return;
  previous_ = current_;
  route->types = choices_.one_of({"abc", "ab", "bc"});
  processes_.subscribe(*route);
  if (!choices_.chance(70)) return;
  processes_.start({{*route}});
  processes_.run_for(choices_.one_of({0ms, 1500ms}));
  const auto all = processes_.living();
  if (!all.empty() && choices_.chance(70)) processes_.stop(*all.back());
}

void DeploymentOperator::replace_job_route() {
  auto* const route = find('j');
  if (route == nullptr || route->is_subscriber) return;
  previous_ = current_;
  const auto types = choices_.chance(50) ? route->types : draw_types();
  *route = {route->target, fresh_target('j'), types, route->name, true};
  deploy();
}

// ---- deploying

std::vector<DeployedConfiguration> DeploymentOperator::services() const {
  if (setup_.layout == DeploymentSetup::Layout::one_process) return {current_};
  std::vector<DeployedConfiguration> parts(2);
  for (const auto& route : current_.routes)
    parts[route.is_subscriber ? 1 : 0].routes.push_back(route);
  for (const auto& route : current_.retired)
    parts[route.is_subscriber && !parts[1].routes.empty() ? 1 : 0].retired.push_back(route);
  std::erase_if(parts, [](const auto& each) { return each.routes.empty(); });
  return parts;
}

void DeploymentOperator::start_services() {
  for (const auto& service : services())
    processes_.start(service);
}

void DeploymentOperator::start_first() {
  setup_.layout == DeploymentSetup::Layout::workers_first ? processes_.start(services().back())
                                                          : start_services();
  processes_.run_for(0ms);
}

void DeploymentOperator::deploy() {
  const auto* const jobs = find('j');
  const bool has_subscriber = jobs != nullptr && jobs->is_subscriber;
  if ((setup_.subscribes || has_subscriber) && choices_.chance(30) && has_subscriber)
    processes_.subscribe(*jobs);
  if (choices_.chance(50)) processes_.write();
  if (choices_.chance(50)) processes_.run_for(1s);
  enum class Style : std::uint8_t { stop_first, canary, rolling };
  const auto style = static_cast<Style>(choices_.below(3));
  const auto old = processes_.living();
  if (style != Style::stop_first) start_services();
  if (style == Style::canary) return;
  if (style == Style::rolling)
    choices_.chance(30) ? processes_.work() : processes_.run_for(choices_.one_of({0ms, 1500ms}));
  for (auto* const process : old)
    processes_.stop(*process);
  if (style == Style::rolling) return;
  processes_.run_for(0ms);
  start_services();
  processes_.work();
}

void DeploymentOperator::start_another() {
  auto configuration = choices_.chance(30) ? previous_ : current_;
  if (!setup_.only_renames && choices_.chance(40))
    configuration.routes = {choices_.take_from(configuration.routes)};
  const bool loops = setup_.only_renames || !choices_.chance(40);
  processes_.start(configuration, loops ? Kind::loop : Kind::pass);
}

// The relay gets no turn meanwhile, so its messages stay in flight.
void DeploymentOperator::restart_worker() {
  for (auto* const process : processes_.living()) {
    if (!process->is_worker) continue;
    processes_.stop(*process);
    while (processes_.take_turn(*process)) {
    }
  }
  choices_.chance(50) ? processes_.work() : processes_.run_for(choices_.one_of({0ms, 1500ms}));
  processes_.start(services().back());
}

void DeploymentOperator::relay_from_flag() {
  const auto kind = choices_.chance(50) ? Kind::flag_loop : Kind::flag_pass;
  processes_.start({{{"t0", "t0-target", "abc"}}}, kind);
}

void DeploymentOperator::start_app() {
  const DeployedRoute handlers{"h0", "h0-target", draw_types()};
  if (processes_.store_handlers(handlers) && choices_.chance(60))
    processes_.start({{handlers}}, Kind::app);
}

void DeploymentOperator::start_bare_relay() {
  processes_.start({{{"b0", "b0-target", "ab"}}}, Kind::bare);
}

// Processes that have the last configuration go on, so that no restart hides one that is stuck.
void DeploymentOperator::converge() {
  const auto wanted = setup_.ends_with_passes ? std::vector<DeployedConfiguration>() : services();
  for (auto* const process : processes_.living()) {
    if (std::ranges::count(wanted, process->routes(), &DeployedConfiguration::routes) == 0)
      processes_.stop(*process);
  }
  processes_.run_for(1s);
  for (const auto& service : wanted) {
    const auto has_it = [&](const auto* each) { return each->routes() == service.routes; };
    if (std::ranges::any_of(processes_.living(), has_it)) continue;
    while (processes_.living().size() > 3 && !history_.violation()) {
      processes_.stop(*processes_.living().back());
      processes_.run_for(1s);
    }
    processes_.start(service);
  }
}

std::string DeploymentOperator::reuse_former_name() {
  auto* const route = find('j');
  if (route == nullptr || !route->is_subscriber || route->renamed_from.empty()) return {};
  if (route->name.ends_with("-target")) return {};  // Its former name is a job route's.
  const DeployedRoute other{std::exchange(route->renamed_from, ""), "j-other", route->types, "",
                            true};
  converge();
  const auto before = processes_.living().size();
  processes_.start({{other}});
  return processes_.living().size() > before ? stored_name_of(other) : "";
}

// ---- commands

void DeploymentOperator::toggle_pause() {
  const auto name = stored_name_of(current_.routes[choices_.below(current_.routes.size())]);
  auto& paused = processes_.tables().paused_routes();
  const bool pauses = paused.erase(name) == 0;
  if (pauses) paused.insert(name);
  history_.note("{} is {}", name, pauses ? "paused" : "resumed");
}

void DeploymentOperator::retry_dead_letters() {
  auto& tables = processes_.tables();
  for (const auto* const open : tables.open_deliveries()) {
    if (open->status != DeliveryStatus::failed) continue;
    auto row = *open;
    row.status = DeliveryStatus::pending;
    ++tables.partition(tables.event_of(row).partition).generation;
    tables.write_delivery(std::move(row));
  }
}

}  // namespace postrider::simulation
