#include "engine/relay_engine.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "engine/patience.hpp"
#include "engine/shared_routes.hpp"
#include "values/server_full.hpp"

namespace postrider::engine {
namespace {

constexpr milliseconds release_patience{1000};
constexpr milliseconds least_backoff{100};
constexpr milliseconds most_backoff{5000};
constexpr std::size_t max_partitions = 1024;

std::vector<Route> routes_of(const std::vector<RouteBinding>& bindings) {
  std::vector<Route> routes;
  routes.reserve(bindings.size());
  for (const auto& binding : bindings) {
    auto route = binding.route;
    if (!route.job) {
      const auto traits = binding.publisher->traits();
      route.window = std::min(route.window, traits.window);
      route.send_ahead = std::min(binding.route.window - route.window, traits.send_ahead);
      route.one_address = traits.one_address;
      route.pipeline = route.pipeline && traits.takes_runs;
    }
    routes.push_back(std::move(route));
  }
  return routes;
}

// Every message in flight has one outcome, and a report holds at least one; a lane may add its end.
std::size_t most_reports(const std::vector<RouteBinding>& bindings) {
  std::size_t most = 0;
  for (const auto& binding : bindings)
    most += binding.route.job ? 0 : binding.route.window + 1;
  return std::max<std::size_t>(most, 1);
}

// The core must not ask for a purger or a roster that is not there.
RelayOptions limited_to(RelayOptions options, const Purger* purger, const Roster* roster) {
  if (purger == nullptr) {
    options.retention = {milliseconds(0), milliseconds(0), milliseconds(0), milliseconds(0)};
  }
  if (roster == nullptr) options.share = false;
  return options;
}

Result<core::input::Leased> renew_leases(Store& store, Roster* roster, std::vector<Lease>& known,
                                         const core::action::Lease& asked, Deadline deadline) {
  if (!asked.release.empty()) {
    if (auto released = store.release(asked.release, deadline); !released) return released.error();
  }
  core::input::Leased leased;
  if (asked.attend) {
    const auto membership = roster->attend(asked.request.lease_time, deadline);
    if (!membership && !is_server_full(membership.error())) return membership.error();
    // A relay that has no connection for the roster takes whatever is free.
    leased.membership = membership ? *membership : Membership{0, 1, max_partitions};
  }
  auto grant = store.lease(asked.request, deadline);
  if (!grant) return std::move(grant).error();
  leased.grant = std::move(grant).value();
  const auto read = [&] { return store.stored_routes(deadline); };
  POSTRIDER_TRY(share_stored_routes(read, leased.grant, known));
  return leased;
}

}  // namespace

RelayEngine::RelayEngine(std::unique_ptr<Store> store, std::vector<RouteBinding> routes,
                         RelayOptions options, const Clock& clock, Random& random,
                         Observer& observer, std::unique_ptr<Purger> purger, RelayScaling scaling)
    : store_(std::move(store)),
      purger_(std::move(purger)),
      renewer_(store_->make_lease_renewer()),
      scaling_(std::move(scaling)),
      options_(limited_to(std::move(options), purger_.get(), scaling_.roster.get())),
      clock_(clock),
      random_(random),
      observer_(observer),
      ids_(clock, random),
      core_(options_.name + "-" + ids_.next().to_string(), options_, routes_of(routes), ids_,
            random),
      reports_(most_reports(routes)),
      store_lane_([this] { reports_.interrupt(); }) {
  for (auto& binding : routes) {
    if (binding.route.job) {  // nothing is ever submitted on it
      lanes_.emplace_back();
      continue;
    }
    lanes_.push_back(std::make_unique<PublisherLane>(lanes_.size(), std::move(binding.publisher),
                                                     binding.route.window, binding.route.timeout,
                                                     reports_));
  }
  if (purger_) purge_lane_.emplace([this] { reports_.interrupt(); });
}

RelayEngine::~RelayEngine() {
  (void)close();
}

Result<PassReport> RelayEngine::run_once() {
  auto end = drive({false});
  if (end.error) return *std::move(end.error);
  return std::move(end.report);
}

Result<DrainReport> RelayEngine::drain(std::optional<std::size_t> max_passes) {
  // This much may be the lead of a writer's clock, which must not leave its event behind.
  constexpr milliseconds due_soon{1000};
  DrainReport drain;
  bool was_quiet = false;
  while (!stop_requested_ && (!max_passes || drain.passes < *max_passes)) {
    auto pass = run_once();
    if (!pass) return std::move(pass).error();
    ++drain.passes;
    const auto& report = *pass;
    const bool sent_nothing = report.confirmed.empty() && report.jobs == 0;
    // A delivery that was stored behind another, or that stood behind a new dead letter, may be
    // due by now. Only the next pass can tell.
    const bool may_be_due = report.parked > 0 || (report.due > 0 && report.failed > 0);
    const bool is_due_soon = report.next_due_in && *report.next_due_in <= due_soon;
    const bool looks_done = !report.more && report.waiting == 0 && !is_due_soon &&
                            report.paused_routes.empty() && report.foreign.empty();
    // Another process may still be reading events for our routes, so it gets one pause to do so.
    const bool stays_quiet = std::exchange(was_quiet, sent_nothing) && sent_nothing;
    const bool awaits_reader = core_.sends_only_under_route_leases() && !stays_quiet;
    drain.drained = looks_done && !may_be_due && !awaits_reader;
    drain.total.add(std::move(*pass));
    if (drain.drained) break;
    if (sent_nothing && (!looks_done || awaits_reader)) pause(options_.sleep);
  }
  return drain;
}

Result<LoopReport> RelayEngine::run() {
  if (scaling_.waker) scaling_.waker->start([this] { wake(); }, observer_);
  auto report = loop_until_stopped();
  if (scaling_.waker) scaling_.waker->stop();
  return report;
}

void RelayEngine::wake() {
  if (!woken_.exchange(true)) reports_.interrupt();
}

Result<LoopReport> RelayEngine::loop_until_stopped() {
  LoopReport loop;
  while (!stop_requested_) {
    auto end = drive({true});
    if (end.forced) return LoopReport{false, end.left_in_flight};
    if (!end.error) continue;
    const bool fatal = end.error->disposition == Disposition::stop;
    if (fatal && (!worked_once_ || end.error->code == ErrorCode::internal)) {
      return *std::move(end.error);
    }
    const auto wait = next_backoff();
    note_store_failed(*end.error, wait);
    if (scaling_.waker) woken_ = true;  // so that no wake-up cuts the back-off short
    // Other relays poll for free partitions once per renewal.
    back_off(hand_over() ? std::max(wait, 3 * options_.lease_renewal) : wait);
  }
  return loop;
}

void RelayEngine::request_stop() noexcept {
  stop_requested_ = true;
  reports_.interrupt();
}

Result<void> RelayEngine::close() {
  if (std::exchange(closed_, true)) return {};
  for (auto& lane : lanes_) {
    if (lane) lane->stop();
  }
  store_lane_.stop();
  if (purge_lane_) purge_lane_->stop();
  if (renewal_lane_) renewal_lane_->stop();
  if (scaling_.waker) scaling_.waker->stop();
  if (scaling_.roster) scaling_.roster->leave();
  const auto leases = core_.leases_to_release();
  if (leases.empty()) return {};
  return store_->release(leases, Deadline::after(release_patience));
}

// One pass, or a continuous run until it is stopped or fails: actions lead to inputs, and when none
// is left, to waiting for what the lanes report.
RelayEngine::End RelayEngine::drive(core::input::Begin begin) {
  POSTRIDER_ASSERT(!closed_);
  end_.reset();
  stop_told_ = false;
  continuous_ = begin.continuous;
  take_step(begin);
  while (!end_) {
    stop_if_asked();
    if (auto answer = store_lane_.take_answer()) {
      take_answer(*std::move(answer));
    } else if (!inputs_.empty()) {
      auto input = std::move(inputs_.front());
      inputs_.pop();
      take_step(std::move(input));
    } else if (!end_) {
      guard_leases();
      const bool woken = woken_.exchange(false);
      if (woken) inputs_.emplace(core::input::Woken{scaling_.waker->is_listening()});
      await_reports(woken ? milliseconds::zero() : patience());
    }
  }
  return *std::exchange(end_, std::nullopt);
}

void RelayEngine::take_step(core::Input input) {
  for (auto& action : core_.step(std::move(input), clock_.steady())) {
    std::visit([this](auto& asked) { execute(asked); }, action);
  }
}

// A stop ends the continuous run; a single pass is short and ends by itself.
void RelayEngine::stop_if_asked() {
  if (!continuous_ || !stop_requested_) return;
  if (!std::exchange(stop_told_, true)) {
    stop_at_most_ = clock_.steady() + options_.drain_timeout;
    inputs_.emplace(core::input::Stop{});
  } else if (inputs_.empty() && !store_lane_.open() && core_.in_flight() > 0 &&
             clock_.steady() >= stop_at_most_) {
    abandon();
  }
}

// The core has to hear of it, or it would go on believing in a pass that nobody drives.
void RelayEngine::abandon() {
  const auto left = core_.in_flight();
  take_step(core::input::Abandon{});
  end_->forced = true;
  end_->left_in_flight = left;
}

void RelayEngine::await_reports(milliseconds patience) {
  core::input::Outcomes outcomes;
  for (auto& report : reports_.pop_all(patience)) {
    if (report.failure) {
      inputs_.emplace(core::input::PublisherFailed{report.route, *std::move(report.failure)});
    }
    if (outcomes.outcomes.empty()) outcomes.outcomes.swap(report.outcomes);
    std::move(report.outcomes.begin(), report.outcomes.end(),
              std::back_inserter(outcomes.outcomes));
  }
  take_purge_answer();
  take_step(std::move(outcomes));
}

void RelayEngine::take_purge_answer() {
  if (!purge_lane_) return;
  if (auto answer = purge_lane_->take_answer()) inputs_.push(*std::move(answer));
}

milliseconds RelayEngine::patience() const {
  const auto now = clock_.steady();
  return std::min(patience_until(core_.wake_at(), now), patience_until(guard_at(), now));
}

Deadline RelayEngine::store_deadline() const {
  return Deadline::after(options_.store_timeout);
}

void RelayEngine::take_answer(core::Input answer) {
  if (std::holds_alternative<core::input::StoreFailed>(answer)) {
    guard_.on_failure(clock_.steady());
  } else {
    const auto* const leased = std::get_if<core::input::Leased>(&answer);
    leased != nullptr ? on_leased(leased->grant) : guard_.on_answer();
    note_store_recovered();
  }
  take_step(std::move(answer));
}

// `call` makes an `Answer` of the store's result; a failure is the same for all.
template <class Answer, class Request, class Call>
void RelayEngine::ask_store(core::StoreCall kind, Request request, Call call) {
  guard_.on_call(kind, clock_.steady());
  request.now = clock_.database_override();
  store_lane_.ask([&store = *store_, request = std::move(request), call,
                   deadline = store_deadline()]() -> core::Input {
    auto result = call(store, request, deadline);
    if (!result) return core::input::StoreFailed{std::move(result).error()};
    return Answer{std::move(result).value()};
  });
}

void RelayEngine::execute(core::action::Lease& lease) {
  guard_.on_call(core::StoreCall::lease, clock_.steady());
  lease.request.now = clock_.database_override();
  lease_request_ = lease.request;
  store_lane_.ask([&store = *store_, roster = scaling_.roster.get(), &known = routed_leases_,
                   asked = std::move(lease), asked_at = clock_.steady(),
                   deadline = store_deadline()]() -> core::Input {
    auto leased = renew_leases(store, roster, known, asked, deadline);
    if (!leased) {
      if (asked.attend) roster->leave();  // or nobody would take this relay's share
      return core::input::StoreFailed{std::move(leased).error()};
    }
    leased->asked_at = asked_at;
    return std::move(leased).value();
  });
}

void RelayEngine::execute(core::action::Claim& claim) {
  ask_store<core::input::Claimed>(core::StoreCall::claim, std::move(claim.request),
                                  std::mem_fn(&Store::claim));
}

void RelayEngine::execute(core::action::TakeDue& due) {
  ask_store<core::input::TookDue>(core::StoreCall::due, std::move(due.request),
                                  std::mem_fn(&Store::due));
}

void RelayEngine::execute(core::action::TakeHeld& held) {
  const auto kind = held.request.owed ? core::StoreCall::owed : core::StoreCall::held;
  ask_store<core::input::TookHeld>(kind, std::move(held.request), std::mem_fn(&Store::held));
}

void RelayEngine::execute(core::action::Settle& settle) {
  settle.request.defer_locked_jobs = defers_locked_jobs_;
  ask_store<core::input::Settled>(core::StoreCall::settle, std::move(settle.request),
                                  std::mem_fn(&Store::settle));
}

void RelayEngine::execute(core::action::Purge& purge) {
  purge.request.now = clock_.database_override();
  purge_lane_->ask(
      [&purger = *purger_, request = purge.request, deadline = store_deadline()]() -> core::Input {
        auto slice = purger.purge(request, std::nullopt, deadline);
        if (!slice) return core::input::PurgeFailed{std::move(slice).error()};
        return core::input::Purged{std::move(slice).value()};
      });
}

void RelayEngine::execute(core::action::Submit& submit) {
  lanes_[submit.route]->send(std::move(submit.messages));
}

void RelayEngine::execute(core::action::Notify& notify) {
  observer_.notice(notify.notice);
}

void RelayEngine::execute(core::action::Done& done) {
  end_ = End{std::move(done.report), std::move(done.error), false};
}

void RelayEngine::pause(milliseconds wait) {
  if (!stop_requested_) await_reports(wait);  // outcomes of a failed pass come late
}

// The guard's renewals interrupt the wait, and must not end it.
void RelayEngine::back_off(milliseconds wait) {
  if (!renewer_) return pause(wait);
  const auto end = Deadline::after(wait);
  while (!stop_requested_ && !end.passed()) {
    guard_leases();
    await_reports(std::min(end.remaining(), patience()));
  }
}

// ---- keeping the leases while the store is slow or fails

// The coordinator asks for each renewal, so a relay that is stuck loses its leases. A failure needs
// no report: the store's own call says what is wrong, and the core never relies on these renewals.
void RelayEngine::guard_leases() {
  if (renewal_lane_) (void)renewal_lane_->take_answer();
  const auto at = guard_at();
  if (!at || clock_.steady() < *at) return;
  if (const auto notice = guard_.on_renewing(clock_.steady())) observer_.notice(*notice);
  if (!renewal_lane_) renewal_lane_.emplace([this] { reports_.interrupt(); });
  lease_request_.now = clock_.database_override();
  if (auto& routes = lease_request_.routes)
    routes->holds_any = std::ranges::any_of(
        core_.leases(), [](const Lease& lease) { return !lease.route.empty(); });
  renewal_lane_->ask([&renewer = *renewer_, request = lease_request_] {
    return renewer.renew(request, Deadline::after(request.lease_time / 2)).ok();
  });
}

// The second connection and its thread are needed only until the core renews again.
void RelayEngine::on_leased(const LeaseGrant& grant) {
  guard_.on_leased(!grant.leases.empty() || (grant.routes && !grant.routes->leases.empty()));
  if (!renewal_lane_ || renewal_lane_->open()) return;
  renewal_lane_.reset();
  renewer_ = store_->make_lease_renewer();
}

std::optional<Instant> RelayEngine::guard_at() const {
  if (!renewer_ || (renewal_lane_ && renewal_lane_->open())) return std::nullopt;
  return guard_.renew_at();
}

// A release lets another relay try without counting a crash.
bool RelayEngine::hand_over() {
  if (!guard_.should_hand_over()) return false;
  if (!store_->release(core_.leases_to_release(), Deadline::after(release_patience))) return false;
  if (scaling_.roster) scaling_.roster->leave();
  guard_.on_handed_over();
  take_step(core::input::Released{});
  return true;
}

// ---- one notice per change of the store's state, or of the cause of its failure

void RelayEngine::note_store_failed(const Error& error, milliseconds wait) {
  const auto cause_before = std::exchange(store_failure_cause_, error.code);
  if (store_failures_ > 1 && cause_before == error.code) return;
  Notice notice;
  notice.kind = NoticeKind::store_failed;
  notice.code = to_string(error.code);
  notice.detail = error.message;
  notice.wait = wait;
  observer_.notice(notice);
}

void RelayEngine::note_store_recovered() {
  worked_once_ = true;
  if (core_.settle_in_question()) return;  // a full disk still gives leases and events
  if (std::exchange(store_failures_, 0) == 0) return;
  Notice notice;
  notice.kind = NoticeKind::store_recovered;
  observer_.notice(notice);
}

milliseconds RelayEngine::next_backoff() {
  constexpr unsigned most_doublings = 10;
  const auto doubled =
      least_backoff * (std::int64_t{1} << std::min(store_failures_++, most_doublings));
  const auto whole = std::min(doubled, most_backoff);
  const auto chance = random_.next() % static_cast<std::uint64_t>(whole.count() / 2 + 1);
  return whole / 2 + milliseconds(static_cast<std::int64_t>(chance));
}

}  // namespace postrider::engine
