#include "core/worker/fair_share.hpp"

#include <algorithm>
#include <utility>

namespace postrider::core {
namespace {

constexpr std::size_t held_per_free_slot = 4;
constexpr std::size_t demand_growth = 4;

}  // namespace

std::size_t fair_room(std::size_t held, std::size_t free) {
  const auto limit = held_per_free_slot * free;
  const auto more = (limit - std::min(held, limit)) / (held_per_free_slot + 1);
  return std::max<std::size_t>(more, held == 0 && free > 0 ? 1 : 0);
}

std::size_t FairShare::room_of(const Server& server) const {
  if (servers_.size() == 1) return slots_;
  const auto limit =
      std::max<std::size_t>((slots_ - stuck_) * held_per_free_slot / (held_per_free_slot + 1), 1);
  return limit - std::min(server.held, limit);
}

FairShare::Part::Part(FairShare& whole, const std::string& server)
    : whole_(whole), server_(whole.servers_.try_emplace(server).first), turn_(++whole.turns_) {
  ++server_->second.parts;
}

FairShare::Part::~Part() {
  server_->second.held -= running_ + reserved_;
  if (--server_->second.parts == 0) whole_.servers_.erase(server_);
  whole_.line_.erase(turn_);
  whole_.reserved_ -= reserved_;
  whole_.running_ -= running_;
  whole_.stuck_ -= stuck_;
}

std::size_t FairShare::Part::allowance() const {
  return expects_jobs() ? std::min(demand_, room()) : 1;
}

std::size_t FairShare::Part::room() const {
  const auto held = running_ + reserved_;
  auto free = whole_.slots_ - whole_.reserved_ - whole_.running_ - whole_.stuck_;
  auto of_server = whole_.room_of(server_->second);
  // The stores that are ahead in line keep no more slots than their server may still take.
  std::map<const Server*, std::size_t> ahead;
  for (const auto& [turn, server] : whole_.line_) {
    if (free == 0 || of_server == 0 || (held == 0 && turn >= turn_)) break;
    if (ahead[server]++ < whole_.room_of(*server)) --free;
    if (server == &server_->second) --of_server;
  }
  if (free == 0 || of_server == 0) return 0;
  const auto others_in_line = whole_.line_.size() - whole_.line_.count(turn_);
  if (held == 0 && others_in_line > 0) return 1;
  return std::min(fair_room(held, free), of_server);
}

void FairShare::Part::reserve(std::size_t slots) {
  if (!expects_jobs()) return;
  whole_.line_.erase(std::exchange(turn_, ++whole_.turns_));
  reserved_ += slots;
  whole_.reserved_ += slots;
  server_->second.held += slots;
}

void FairShare::Part::end_reservation() {
  server_->second.held -= reserved_;
  whole_.reserved_ -= std::exchange(reserved_, 0);
}

void FairShare::Part::on_fetched(std::size_t jobs, bool more) {
  demand_ = more ? std::max(demand_, demand_growth * jobs) : jobs;
}

void FairShare::Part::set_wanting(bool is_wanting) {
  if (is_wanting && expects_jobs() && running_ + reserved_ == 0) {
    whole_.line_.try_emplace(turn_, &server_->second);
  } else {
    whole_.line_.erase(turn_);
  }
}

void FairShare::Part::on_opened() {
  whole_.line_.erase(std::exchange(turn_, ++whole_.turns_));
  ++running_;
  ++whole_.running_;
  if (reserved_ == 0) {
    ++server_->second.held;
    return;
  }
  --reserved_;
  --whole_.reserved_;
}

void FairShare::Part::on_stuck() {
  on_closed(false);
  ++stuck_;
  ++whole_.stuck_;
}

void FairShare::Part::on_closed(bool was_stuck) {
  if (!was_stuck) --server_->second.held;
  --(was_stuck ? stuck_ : running_);
  --(was_stuck ? whole_.stuck_ : whole_.running_);
}

}  // namespace postrider::core
