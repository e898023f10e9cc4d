#include "core/relay/event_reader.hpp"

#include <algorithm>

namespace postrider::core {

void EventReader::on_begin() {
  requires_new_ = has_more_ = true;
  read_at_ = pass_.now();
}

void EventReader::on_woken(bool is_listening) {
  pace_.set_listening(is_listening);
  read_at_ = std::min(read_at_, pace_.on_woken(pass_.now(), pass_.open_call() == StoreCall::claim));
}

void EventReader::on_gained(Partition partition, const ReadMark& mark) {
  reading_.gain(partition, mark);
  reread_up_to_ = highest_read_;
  read_at_ = pass_.now();
  require_held();
}

void EventReader::require_held() {
  requires_held_ = true;
  held_after_ = {};
}

// ---- whether to read

// Behind a full window a loop keeps one more batch waiting, because a read and the commit before it
// take as long as a fast broker needs for a window.
bool EventReader::has_room() const {
  const auto& trouble = commits_.trouble();
  const auto in_memory = events_.unrouted().size();
  if (trouble.searching() && in_memory + commits_.size() >= trouble.limit()) return false;
  if (trouble.given_up()) return in_memory == 0;
  if (!bytes_.has_room_for_events()) return false;
  const bool ahead =
      pass_.is_loop() && std::ranges::any_of(senders_, &RouteSender::has_full_window);
  return in_memory <= (ahead ? 2 : 1) * pass_.options().batch;
}

std::size_t EventReader::limit() const {
  return std::min(commits_.trouble().limit(), bytes_.row_limit(pass_.options().batch));
}

bool EventReader::is_reading() const {
  using enum StoreCall;
  const auto call = pass_.open_call();
  return arrived_ || call == held || call == due || call == claim || call == owed;
}

// Without any route, events are read to be held or discarded.
bool EventReader::any_route_wants_events() const {
  const auto wants_events = [&](const RouteSender& sender) {
    return !events_.backlog(sender.index()).is_behind() &&
           (sender.may_send() || sender.seeks_probe());
  };
  return senders_.empty() || reads_for_other_processes() ||
         std::ranges::any_of(senders_, wants_events);
}

// A paused route that has nothing to probe with counts, too. Its rows are not read while this one's
// take the memory, so it would stay paused for as long as this one is down.
bool EventReader::another_route_wants_work(std::size_t route) const {
  const auto wants_work = [&](const RouteSender& other) {
    return other.index() != route &&
           (!other.is_paused() || (other.may_send() && !other.has_ready()));
  };
  return reads_for_other_processes() || std::ranges::any_of(senders_, wants_work);
}

bool EventReader::reads_for_other_processes() const {
  return !routes_.stored().empty() || leases_.any_is_leased();
}

bool EventReader::could_use_new() const {
  return leases_.may_read() && leases_.owns_partitions() && has_room() && any_route_wants_events();
}

bool EventReader::wants_new() const {
  const bool is_due = requires_new_ || (pass_.is_loop() && pass_.now() >= read_at_);
  return is_due && !arrived_ && could_use_new();
}

bool EventReader::wants_held() const {
  return requires_held_ && leases_.may_read() && leases_.owns_partitions() && has_room();
}

void EventReader::add_times(WakeTime& wake) const {
  if (could_use_new()) wake.consider(read_at_);
}

// ---- reading

bool EventReader::ask_new() {
  if (!wants_new()) return false;
  requires_new_ = false;
  ClaimRequest request;
  request.after = reading_.after();
  request.settled = reading_.settled();
  request.partitions = leases_.partitions_to_read();
  // The first event of a loop leaves without waiting for a whole batch to be read and encoded. But
  // after a crash, the first read has to meet all that the last owner was sending.
  constexpr std::size_t first_batch = 50;
  const bool is_first = pass_.is_loop() && highest_read_ == Seq() && leases_.crashes().calm();
  request.limit = is_first ? std::min(limit(), first_batch) : limit();
  request.bytes = bytes_.claim_bytes(pass_.is_loop());
  request.expects_nothing = pass_.is_loop() && !has_more_ && pace_.expects_nothing(pass_.now());
  // The read sees the deliveries that another owner has stored, but not what it has left owed.
  if (leases_.store_owes()) request.leases = leases_.leases_of(request.partitions);
  pass_.call_store(StoreCall::claim, action::Claim{std::move(request)});
  return true;
}

bool EventReader::ask_held() {
  if (!wants_held()) return false;
  HeldRequest request;
  request.partitions = leases_.partitions_to_read();
  request.after = held_after_;
  request.limit = limit();
  request.bytes = bytes_.claim_bytes(true);
  pass_.call_store(StoreCall::held, action::TakeHeld{std::move(request)});
  return true;
}

Reading::BatchNumber EventReader::accept(ClaimedBatch& batch) {
  if (batch.correction) {
    reading_.go_back(batch.correction->from);
    reread_up_to_ = highest_read_;
    pass_.notify(correction_notice(*batch.correction));
  }
  auto& events = batch.events;
  if (!events.empty()) highest_read_ = std::max(highest_read_, events.back().event->seq);
  // A gained partition takes reading back to its mark, over events of the other partitions.
  if (!events.empty() && events.front().event->seq <= reread_up_to_) {
    const auto known = known_events();
    std::erase_if(events, [&](const auto& claimed) { return known.contains(claimed.event->seq); });
  }
  pass_.report().claimed += events.size();
  pass_.report().more |= batch.more;
  has_more_ = batch.more;
  const auto pause = pace_.pause_after(events.size(), pass_.now());
  read_at_ = batch.more ? pass_.now() : pass_.now() + pause;
  return reading_.on_claimed(std::move(batch.mark), events.size());
}

void EventReader::accept(HeldBatch& page) {
  requires_held_ = page.cut_by_bytes || page.events.size() >= limit();
  if (!page.events.empty()) held_after_ = page.events.back().claimed.event->seq;
  const auto known = known_events();  // A gained partition starts the pages over.
  std::erase_if(page.events, [&](const HeldEvent& held) {
    return !routes_.any_takes(held.claimed) || known.contains(held.claimed.event->seq);
  });
}

std::unordered_set<Seq> EventReader::known_events() const {
  auto seqs = commits_.events();
  for (const auto id : events_.unrouted().ids())
    seqs.insert(events_.unrouted().at(id).event->seq);
  return seqs;
}

}  // namespace postrider::core
