#include "simulator/memory_registry.hpp"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "base/try.hpp"
#include "core/routes/places.hpp"
#include "values/registry_codec.hpp"
#include "values/subscriber.hpp"

namespace postrider::simulation {

RouteRegistry MemoryRegistry::snapshot() const {
  auto registry = rows_;
  registry.now = run_.clock.wall();
  registry.last_seq = std::ssize(tables_.events());
  const auto unread = std::ranges::find_if(tables_.events(), [&](const auto& each) {
    return !each.second.routed_at && !tables_.is_held(each.first);
  });
  if (unread != tables_.events().end()) registry.first_unread_seq = unread->first.value();
  for (const auto& row : tables_.partitions()) {
    if (!row.owner.empty() && row.leased_until > registry.now) registry.readers.insert(row.owner);
  }
  for (const auto& [route, row] : tables_.routes().leases) {
    if (!row.lacked_by.empty())
      registry.route_leases[route] = row.leased_until > registry.now ? row.owner : "";
  }
  list_owed(registry);
  return registry;
}

bool MemoryRegistry::shows_running(const std::string& process) const {
  const auto registry = snapshot();
  return std::ranges::any_of(registry.holders, [&](const RouteHolder& each) {
    return each.process == process && core::is_running(registry, each);
  });
}

void MemoryRegistry::list_owed(RouteRegistry& registry) const {
  registry.owed.clear();
  for (const auto& [place, owed] : tables_.routes().owed) {
    if (!owed.empty()) registry.owed[place] = owed.rbegin()->value();
  }
}

Result<RouteRegistry> MemoryRegistry::read(Deadline /*deadline*/) {
  POSTRIDER_TRY(interrupt_());
  return snapshot();
}

Result<void> MemoryRegistry::change(const Work& work, Deadline deadline) {
  auto registry = POSTRIDER_TRY(read(deadline));
  const auto before = std::tuple(tables_.routes(), tables_.partitions(), tables_.paused_routes());
  undo_.clear();
  if (auto done = work(registry, *this); !done) {
    run_.history.note("  the transaction is rolled back");
    std::tie(tables_.routes(), tables_.partitions(), tables_.paused_routes()) = before;
    for (; !undo_.empty(); undo_.pop_back())
      undo_.back()();
    return done;
  }
  ++transactions_;
  POSTRIDER_TRY(store(registry));
  return interrupt_();
}

Result<void> MemoryRegistry::store(const RouteRegistry& registry) {
  auto stored = stored_routes_of(registry);
  auto routing = encode_stored_routes(stored, true);
  if (std::exchange(routing_, routing) != routing) POSTRIDER_TRY(fence_readers());
  stored = POSTRIDER_TRY(decode_stored_routes(encode_stored_routes(stored)));
  POSTRIDER_TRY(decode_registry(stored, encode_route_states(registry), rows_));
  for (auto& [name, record] : rows_.routes)
    record.absence = registry.routes.at(name).absence;
  std::erase_if(rows_.holders, [&](const RouteHolder& row) {
    return std::ranges::count(registry.holders, row.process, &RouteHolder::process) == 0;
  });
  return {};
}

std::string MemoryRegistry::stored_routes() const {
  return with_side_routes(encode_stored_routes(stored_routes_of(rows_)),
                          encode_route_states(rows_));
}

Result<void> MemoryRegistry::announce(const std::vector<RouteHolder>& holders,
                                      Deadline /*deadline*/) {
  POSTRIDER_TRY(interrupt_());
  std::erase_if(rows_.holders, [&](const auto& row) { return row.process == holders[0].process; });
  for (const auto& holder : holders)
    POSTRIDER_TRY(decode_definition(encode_definition(holder), rows_.holders.emplace_back(holder)));
  return interrupt_();
}

Result<bool> MemoryRegistry::renew(const std::string& process, milliseconds term,
                                   Deadline /*deadline*/) {
  POSTRIDER_TRY(interrupt_());
  bool is_renewed = false;
  for (auto& row : rows_.holders) {
    if (row.process != process || row.expires_at <= run_.clock.wall()) continue;
    row.expires_at = run_.clock.wall() + term;
    is_renewed = true;
  }
  POSTRIDER_TRY(interrupt_());
  return bool{is_renewed};
}

Result<void> MemoryRegistry::end(const std::string& process, Deadline /*deadline*/) {
  POSTRIDER_TRY(interrupt_());
  for (auto& row : rows_.holders)
    row.has_ended = row.has_ended || row.process == process;
  return interrupt_();
}

bool MemoryRegistry::waits_for(const Transfer& transfer, Seq seq) const {
  return transfer.reads_deliveries ? tables_.is_open({seq, transfer.from})
                                   : tables_.routes().owes(transfer.from, seq);
}

Result<core::TransferPage> MemoryRegistry::read_page(const Transfer& transfer) {
  core::TransferPage page;
  for (const auto& [seq, row] : tables_.events()) {
    if (seq.value() <= transfer.after_seq || !waits_for(transfer, seq)) continue;
    const testing::DeliveryKey key{seq, transfer.from};
    page.has_more = page.events.size() == page_size_;
    if (page.has_more) break;
    auto& waiting = page.events.emplace_back(core::WaitingEvent{seq.value(), row.event});
    waiting.is_job =
        transfer.reads_deliveries && tables_.find_job(tables_.deliveries().at(key).id) != nullptr;
    for (const auto& [place, owed] : tables_.routes().owed) {
      if (owed.contains(seq)) waiting.owed_to.insert(place);
    }
  }
  return page;
}

Result<void> MemoryRegistry::apply(const core::TransferStep& step, RouteRegistry& registry) {
  const std::string lineage(1, failing_lineage_);
  if ((step.from.starts_with(lineage) ||
       step.from.starts_with(std::string(subscriber_prefix) + lineage)) &&
      std::ranges::any_of(step.moves, &core::EventMove::leaves))
    return no_answer();
  auto& owed = tables_.routes().owed;
  for (const auto& move : step.moves) {
    const Seq seq(move.waiting.seq);
    for (const auto& place : move.to) {
      run_.history.note("  {} goes from {} to {}", seq.value(), step.from, place);
      if (step.moves_deliveries) {
        move_delivery(seq, step, place);
      } else {
        owed[place].insert(seq);
      }
    }
    if (step.moves_deliveries || !move.leaves) continue;
    run_.history.note("  {} is no longer owed to {}", seq.value(), step.from);
    owed[step.from].erase(seq);
    if (step.job_route && move.to.empty()) make_job(seq, *step.job_route);
  }
  if (step.discards_after)
    std::erase_if(owed[step.from], [&](Seq seq) { return seq.value() > *step.discards_after; });
  list_owed(registry);
  return {};
}

void MemoryRegistry::move_delivery(Seq seq, const core::TransferStep& step, const std::string& to) {
  auto row = tables_.deliveries().at({seq, step.from});
  const auto* const found = tables_.find_job(row.id);
  auto job = found != nullptr ? std::optional(*found) : std::nullopt;
  undo_.emplace_back([this, row, job] {
    if (tables_.find_delivery(row.id) != nullptr) tables_.erase_delivery(row.id);
    job ? tables_.insert_job(row, *job) : tables_.insert_delivery(row);
  });
  const auto fails = [&](const auto& each) {
    return each.fails && each.waiting.seq == seq.value();
  };
  if (job && step.job_route && std::ranges::none_of(step.moves, fails))
    job->policy = step.job_route->job.value();
  tables_.erase_delivery(row.id);
  row.route = to;
  job ? tables_.insert_job(row, *job) : tables_.insert_delivery(row);
}

void MemoryRegistry::fetch_backlogs() {
  for (const auto& subscriber : core::subscribers_of(rows_)) {
    const auto owed = tables_.routes().owed.find(subscriber.route);
    if (!subscriber.may_reserve || owed == tables_.routes().owed.end()) continue;
    for (const auto seq : std::exchange(owed->second, {})) {
      run_.history.note("  {} fetches {}", subscriber.route, seq.value());
      make_job(seq, rows_.routes.at(subscriber.route).route());
    }
  }
}

void MemoryRegistry::make_job(Seq seq, const Route& route) {
  Delivery row;
  row.id = DeliveryId(ids_.next());
  row.event_seq = seq;
  row.route = route.name;
  testing::JobColumns job;
  job.policy = route.job.value();
  const auto id = row.id;
  if (tables_.insert_job(std::move(row), std::move(job)))
    undo_.emplace_back([this, id] { tables_.erase_delivery(id); });
}

Result<void> MemoryRegistry::record(const core::RouteChange& change) {
  constexpr auto kinds = std::to_array<std::string_view>(
      {"added", "changed", "redirected", "renamed from ", "absent", "back", "retired", "lapsed"});
  run_.history.note("  {} is {}{}", change.route, kinds.at(static_cast<std::size_t>(change.kind)),
                    change.former_name);
  if (change.kind != core::RouteChange::Kind::renamed) return {};
  auto& paused = tables_.paused_routes();
  if (paused.erase(change.former_name) > 0) paused.insert(change.route);
  tables_.routes().leases[change.former_name].lacked_by.clear();
  return revoke_lease(change.former_name);
}

Result<void> MemoryRegistry::revoke_lease(const std::string& route) {
  auto& row = tables_.routes().leases[route];
  row.owner.clear();
  row.token = FencingToken(row.token.value() + 1);
  return {};
}

Result<void> MemoryRegistry::alert_readers() {
  for (auto& row : tables_.partitions())
    ++row.generation;
  return {};
}

Result<void> MemoryRegistry::fence_readers() {
  if (run_.planted("routes_change_unfenced")) return {};
  run_.history.note("  the readers are fenced");
  for (auto& row : tables_.partitions())
    row.token = FencingToken(row.token.value() + 1);
  return {};
}

}  // namespace postrider::simulation
