#include "core/relay/owed_reader.hpp"

#include <algorithm>
#include <utility>

namespace postrider::core {

void OwedReader::start_over(std::size_t route) {
  events_.backlog(route).fall_behind();
  allow_page(route);
}

void OwedReader::poll_if_due(std::size_t route) {
  auto& backlog = events_.backlog(route);
  if (leases_.is_leased(route) && !backlog.is_behind() && pass_.now() >= backlog.poll_at())
    backlog.fall_behind();
}

bool OwedReader::is_full(std::size_t route) const {
  const auto& backlog = events_.backlog(route);
  return backlog.is_behind() &&
         !backlog.has_room(pass_.is_loop() && senders_[route].has_full_window());
}

bool OwedReader::is_catching_up() const {
  return std::ranges::any_of(senders_, [&](const RouteSender& sender) {
    const auto& backlog = events_.backlog(sender.index());
    const bool is_owed = backlog.is_behind() || !backlog.entries().empty();
    return is_owed && !sender.is_paused() && leases_.may_serve(sender.index());
  });
}

// Turning owed events into deliveries is slow, so it gives way while other routes wait for events.
Instant OwedReader::next_read(std::size_t route) const {
  const bool gives_way = routes_[route].is_mostly_blocked && pass_.is_loop() &&
                         event_reader_.has_more() && leases_.owns_partitions() &&
                         event_reader_.any_route_wants_events();
  if (!gives_way) return pass_.now();
  return events_.backlog(route).last_read_at() + pass_.options().settle_patience / 4;
}

bool OwedReader::wants_page(std::size_t route) const {
  const auto& backlog = events_.backlog(route);
  if (!backlog.is_behind() || !leases_.may_read() || !leases_.may_serve(route)) return false;
  if (event_reader_.requires_held() && leases_.owns_partitions()) return false;  // They are older.
  if (!pass_.is_loop() && has_read_page(route)) return false;
  if (is_full(route) || pass_.now() < next_read(route)) return false;
  if (backlog.entries().size() + commits_.next().size() >= commits_.trouble().limit()) return false;
  if (senders_[route].may_send()) return true;
  // After a crash, a paused route forgets what it reads for as long as it gives way to another.
  return senders_[route].seeks_probe() &&
         (leases_.crashes().calm() || !event_reader_.another_route_wants_work(route));
}

bool OwedReader::wants_any() const {
  const auto wants = [&](const RouteSender& sender) { return wants_page(sender.index()); };
  return leases_.store_owes() && leases_.may_read() &&
         (leases_.awaits_owed_list() || std::ranges::any_of(senders_, wants));
}

bool OwedReader::awaits_first_page() const {
  const auto awaits = [&](const RouteSender& sender) {
    return !has_read_page(sender.index()) && wants_page(sender.index());
  };
  return leases_.store_owes() &&
         (leases_.awaits_owed_list() || std::ranges::any_of(senders_, awaits));
}

void OwedReader::add_times(WakeTime& wake) const {
  for (std::size_t route = 0; route < routes_.size(); ++route) {
    if (!leases_.may_serve(route)) continue;
    const auto& backlog = events_.backlog(route);
    if (leases_.is_leased(route) && !backlog.is_behind()) wake.consider(backlog.poll_at());
    if (const auto at = next_read(route); at > pass_.now()) wake.consider(at);
  }
}

bool OwedReader::ask() {
  if (!leases_.store_owes() || commits_.is_open() || event_reader_.has_arrived()) return false;
  for (std::size_t tried = 0; tried < routes_.size(); ++tried) {
    turn_ = (turn_ + 1) % routes_.size();
    if (!wants_page(turn_)) continue;
    auto& backlog = events_.backlog(turn_);
    if (leases_.is_leased(turn_)) backlog.fall_behind();  // Another process may owe a late commit.
    HeldRequest request;
    request.partitions = leases_.partitions_for(turn_);
    request.after = backlog.begin_read();
    request.limit = std::min(event_reader_.limit(), backlog.batch());
    request.bytes = backlog.read_bytes();
    request.owed = request_for(turn_);
    pass_.call_store(StoreCall::owed, action::TakeHeld{std::move(request)});
    return true;
  }
  return false;
}

OwedRequest OwedReader::request_for(std::size_t route) const {
  OwedRequest request{senders_[route].route().name, {}, {}};
  const auto add_uncommitted = [&](const std::vector<OwedEvent>& changes, std::vector<Seq>& seqs) {
    for (const auto& event : changes) {
      if (event.route == request.route) seqs.push_back(event.seq);
    }
    std::ranges::sort(seqs);
  };
  const auto& in_memory = events_.backlog(route).entries();
  for (const auto id : in_memory.ids())
    request.skipped.push_back(in_memory.at(id).event->seq);
  add_uncommitted(commits_.next().cleared, request.skipped);
  if (leases_.is_leased(route)) return request;  // Its lease can outlast that of an unrouted event.
  for (const auto& [seq, id] : events_.owed_to(route))
    request.unsettled.push_back(seq);
  add_uncommitted(commits_.next().owed, request.unsettled);
  return request;
}

std::optional<std::size_t> OwedReader::accept(const HeldBatch& page) {
  if (page.missing > 0) pass_.notify(missing_owed_notice(senders_[turn_].route(), page.missing));
  if (!events_.backlog(turn_).end_read(page, pass_.now())) return std::nullopt;
  routes_[turn_].has_read = !page.events.empty() || !page.more_after;
  pass_.report().due += page.events.size();
  return turn_;
}

}  // namespace postrider::core
