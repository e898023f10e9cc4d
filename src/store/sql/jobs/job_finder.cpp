#include "store/sql/jobs/job_finder.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "base/try.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {
namespace {

/// The front of a lane has enough jobs for this many fetches at once, and some more.
constexpr std::size_t expected_rivals = 8;
constexpr std::size_t min_front_jobs = 64;
constexpr std::size_t max_spare_jobs = 1U << 15U;
/// After each miss in a row, the wait for the next try is four times as long, from 4 ms on.
constexpr int max_counted_misses = 8;
/// Another fetch may have read the clock a little later. More than this means that it went back.
constexpr milliseconds max_refill_lead{1000};

/// A lane gains one priority for each `ageing` that its first job has waited.
std::vector<LaneState> lanes_by_urgency(const QueuePeek& peek, const std::string& name,
                                        milliseconds ageing) {
  std::vector<LaneState> lanes;
  for (const auto& state : peek.lanes) {
    if (state.lane.name == name) lanes.push_back(state);
  }
  const auto urgency = [&](const LaneState& state) {
    const auto due_at = state.first.place.available_at;
    const auto gained = ageing.count() > 0 ? (peek.now - due_at) / ageing : 0;
    return std::tuple(state.lane.priority - gained, due_at, state.lane.priority);
  };
  std::ranges::sort(lanes, {}, urgency);
  return lanes;
}

void add_other_jobs(WaitingJobs& jobs, const WaitingJobs& more) {
  std::set<Uuid> known;
  for (const auto& job : jobs)
    known.insert(job.place.id);
  for (const auto& job : more) {
    if (!known.contains(job.place.id)) jobs.push_back(job);
  }
}

/// How long a queue has no token once it has given `taken` jobs. Nothing if it still has one.
std::optional<milliseconds> wait_for_token(std::optional<TokenBucket> bucket, std::size_t taken) {
  if (!bucket || bucket->available() > taken) return std::nullopt;
  while (bucket->take()) {
  }
  return bucket->next_in();
}

}  // namespace

void JobFinder::OpenFetch::look_again_in(milliseconds wait) {
  next_in = std::min(next_in.value_or(wait), wait);
}

Result<FetchPlan> JobFinder::choose(FetchSession& session, const FetchRequest& request,
                                    const QueuePeek& peek) {
  open_ = {};
  open_.plan.now = peek.now;
  open_.max_counted = peek.max_counted;
  open_.room = request.limit;
  for (const auto& source : request.sources) {
    auto lanes = lanes_by_urgency(peek, source.name, request.ageing);
    POSTRIDER_TRY(plan_source(session, source, std::move(lanes)));
  }
  return std::move(open_.plan);
}

// Lanes for which no room is left are in the plan too, in case others give less than expected.
Result<void> JobFinder::plan_source(FetchSession& session, FetchRequest::Source source,
                                    std::vector<LaneState> lanes) {
  std::size_t planned = 0;
  for (auto& state : lanes) {
    const bool is_open = POSTRIDER_TRY(pass_limits(session, state));
    if (!is_open || source.at_most == 0) continue;
    const auto& bucket = state.limits.bucket;
    const auto allowed = bucket ? bucket->available() : max_fetched_jobs;
    source.at_most = std::min(source.at_most, allowed);
    auto& tokens = open_.tokens.try_emplace(state.first.queue, allowed).first->second;
    const auto left = source.at_most - std::min(planned, source.at_most);
    const auto wanted = std::min({left, tokens, open_.room});

    const bool passes_jobs = !source.passed.empty();
    state.has_keys = state.has_keys || passes_jobs;
    auto& offer = open_.offers.emplace_back(
        Offer{state, state.due, state.has_keys, state.due == open_.max_counted});
    if (state.has_keys && wanted > 0 && (state.due > 1 || passes_jobs)) {
      LaneQueries reads(session, state, open_.plan.now, source.passed);
      POSTRIDER_TRY(choose_by_keys(reads, wanted, offer));
    } else if (!passes_jobs) {
      select_front(offer, source.at_most);
    }
    if (bucket && wanted > 0 && offer.jobs > 0) open_.plan.rated_queues.insert(state.first.queue);
    if (offer.may_be_blocked) continue;
    const auto locked = std::min(lanes_[state.lane].spare, offer.jobs);
    const auto expected = std::min(wanted, offer.jobs - locked);
    planned += expected;
    tokens -= expected;
    open_.room -= expected;
  }
  open_.plan.sources.push_back(std::move(source));
  return {};
}

/// Returns whether the lane has due jobs that no pause or rate holds back. A route whose first
/// queue is held continues with its next one.
Result<bool> JobFinder::pass_limits(FetchSession& session, LaneState& state) {
  const auto now = open_.plan.now;
  const bool is_paused = state.limits.is_paused;
  if (state.next_due_at > now && (!is_paused || state.lane.is_route))
    open_.look_again_in(until(*state.next_due_at, now));
  if (state.due == 0) return false;
  if (state.limits.refilled_at > now + max_refill_lead) {
    auto row = session.named("fetch_store_tokens");
    POSTRIDER_TRY(row.bind(":queue", state.first.queue).bind(":now", now).run());
  }
  const bool has_other_queue = state.last_due_queue != state.first.queue;
  state.has_keys = state.has_keys || has_other_queue;
  const auto wait = wait_for_token(state.limits.bucket, 0);
  if (!is_paused && !wait) return true;
  if (!is_paused) open_.look_again_in(*wait);
  if (!has_other_queue) return false;
  auto other = POSTRIDER_TRY(LaneQueries(session, state, now).first_of_other_queue());
  if (!other) return false;
  state.first = std::move(*other);
  state.limits = {};
  return true;
}

Result<void> JobFinder::choose_by_keys(LaneQueries& reads, std::size_t wanted, Offer& offer) {
  using Choice = LaneTurns::Choice;
  const auto& state = offer.state;
  auto& memory = lanes_[state.lane];
  const bool may_take_front = reads.passed().empty();
  offer.took_turns = true;
  auto chosen = POSTRIDER_TRY(memory.turns.choose(reads, wanted, open_.plan.now));
  const auto choice = memory.turns.last_choice();
  const bool is_short = state.due < wanted + LaneTurns::margin;
  const bool is_front_right =
      is_short ? choice != Choice::dealt : choice == Choice::oldest && memory.spare == 0;
  if (is_front_right && may_take_front) {
    offer.may_be_blocked = is_short;
    select_front(offer, wanted);
    return {};
  }

  offer.is_in_due_order = is_short && chosen.size() < wanted;
  offer.has_more = chosen.size() >= wanted && chosen.size() < state.due;
  const auto needed = wanted + std::min(memory.spare, max_fetched_jobs);
  if ((!is_short || is_front_right) && chosen.size() < needed) {
    const auto found = POSTRIDER_TRY(memory.backlog.find(reads, needed, state.last_due_at));
    add_other_jobs(chosen, found.jobs);
    offer.has_more = !found.reached_end;
    if (!found.reached_end && found.jobs.size() < needed) open_.is_unfinished = true;
  }
  offer.jobs = chosen.size();
  offer.may_be_blocked = false;
  for (auto& job : chosen)
    open_.plan.selections.push_back({state.lane, std::move(job)});
  const bool needs_reserve =
      (offer.jobs >= wanted && offer.has_more) || state.last_due_queue != state.first.queue;
  if (needs_reserve && may_take_front) select_front(offer, wanted);
  return {};
}

void JobFinder::select_front(const Offer& offer, std::size_t wanted) {
  const auto& state = offer.state;
  const auto jobs = state.due < open_.max_counted
                        ? state.due
                        : expected_rivals * (wanted + lanes_[state.lane].spare) + min_front_jobs;
  open_.plan.selections.push_back({state.lane, state.first, jobs, offer.may_be_blocked});
}

TaskBatch JobFinder::conclude(const FetchRequest& request, const FetchPlan& plan,
                              Dispatched dispatched) {
  TaskBatch batch;
  batch.tasks = std::move(dispatched.tasks);
  std::set<Uuid> ids;
  std::map<JobLane, std::size_t> of_lane;
  std::map<std::string, std::size_t> of_queue;
  std::map<std::string, std::size_t> share_left;
  for (const auto& source : request.sources)
    share_left[source.name] = source.at_most;
  for (std::size_t i = 0; i < batch.tasks.size(); ++i) {
    const auto& job = batch.tasks[i].job;
    const auto& lane = plan.selections.at(dispatched.selections.at(i)).lane;
    ids.insert(job.delivery_id.value());
    ++of_lane[lane];
    ++of_queue[job.queue];
    --share_left[lane.name];
    batch.holds_slots = batch.holds_slots || job.serial;
  }

  const bool is_full = dispatched.is_cut_by_bytes || batch.tasks.size() == request.limit;
  batch.more = open_.is_unfinished;
  for (const auto& offer : open_.offers) {
    const auto& state = offer.state;
    if (offer.took_turns) lanes_[state.lane].turns.on_fetched(ids);
    const bool has_left_jobs = of_lane[state.lane] < offer.jobs;
    const bool is_cut = is_full || share_left[state.lane.name] == 0;
    const auto wait = wait_for_token(state.limits.bucket, of_queue[state.first.queue]);
    if (has_left_jobs || offer.has_more) {
      batch.more = batch.more || is_cut;
      if (wait) open_.look_again_in(*wait);
    }
    note_outcome(offer, has_left_jobs && !is_cut && !wait);
  }
  batch.next_in = batch.more ? milliseconds(0) : open_.next_in;
  trusts_due_order_ = std::ranges::all_of(open_.offers, &Offer::is_in_due_order);
  return batch;
}

void JobFinder::on_fetched_oldest(const JobLane& lane, WaitingJobs jobs, Timestamp now) {
  if (!lanes_[lane].turns.on_fetched_oldest(std::move(jobs), now)) trusts_due_order_ = false;
}

void JobFinder::note_outcome(const Offer& offer, bool has_missed) {
  auto& memory = lanes_[offer.state.lane];
  if (!has_missed) {
    memory.spare /= 2;
    memory.misses = 0;
    return;
  }
  if (!offer.may_be_blocked) memory.spare = std::min(memory.spare + offer.jobs, max_spare_jobs);
  // Whoever has locked the last jobs of a lane runs them, unless a key or a rate forbids it.
  const bool has_checked_keys = offer.state.has_keys && !offer.may_be_blocked;
  if (!offer.has_more && !has_checked_keys && !offer.state.limits.bucket) return;
  if (offer.has_more) memory.spare = std::min(2 * memory.spare, max_spare_jobs);
  memory.misses = std::min(memory.misses + 1, max_counted_misses);
  open_.look_again_in(milliseconds(std::int64_t{1} << (2 * memory.misses)));
}

}  // namespace postrider::store::jobs
