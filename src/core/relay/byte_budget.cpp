#include "core/relay/byte_budget.hpp"

#include <algorithm>

#include "values/event_bytes.hpp"

namespace postrider::core {
namespace {

// A node of the header map with its two strings.
constexpr std::size_t header_overhead = 96;
// This lets the average size fall quickly after one huge event.
constexpr std::size_t min_read_rows = 16;

std::size_t count_publishing(const std::vector<Route>& routes) {
  const auto count = std::ranges::count_if(routes, [](const Route& route) { return !route.job; });
  return std::max<std::size_t>(static_cast<std::size_t>(count), 1);
}

}  // namespace

ByteBudget::ByteBudget(std::size_t batch_bytes, const std::vector<Route>& routes)
    : limit_(batch_bytes),
      reserve_(batch_bytes / count_publishing(routes)),
      routes_(routes.size()) {}

std::size_t ByteBudget::size_of(const Event& event) noexcept {
  return content_bytes(event) + header_overhead * event.headers.size();
}

void ByteBudget::observe(std::size_t bytes) noexcept {
  typical_size_ = (7 * typical_size_ + bytes) / 8;
}

void ByteBudget::add_event(std::size_t bytes) noexcept {
  events_ += bytes;
  observe(bytes);
}

std::size_t ByteBudget::claim_bytes(bool reads_ahead) const noexcept {
  return reads_ahead ? limit_ / 2 : limit_ - events_;
}

std::size_t ByteBudget::row_limit(std::size_t batch) const noexcept {
  return std::min(batch, std::max(min_read_rows, limit_ / (typical_size_ + 1)));
}

// An empty event and its delivery take about 1 KiB, and one read gets half of the route's reserve.
std::size_t ByteBudget::route_batch(std::size_t batch) const noexcept {
  return std::min(batch, std::max(min_read_rows, reserve_ / 2 / 1024));
}

void ByteBudget::add_row(std::size_t route, std::size_t bytes) noexcept {
  routes_[route].rows += bytes;
  total_.rows += bytes;
  observe(bytes);
}

void ByteBudget::remove_row(std::size_t route, std::size_t bytes) noexcept {
  routes_[route].rows -= bytes;
  total_.rows -= bytes;
}

bool ByteBudget::has_room_for_rows(std::size_t route) const noexcept {
  return routes_[route].rows <= reserve_ / 2;
}

std::size_t ByteBudget::due_bytes() const noexcept {
  const auto pool = limit_ / 2;
  return std::max(reserve_ / 2, pool - std::min(pool, total_.rows));
}

void ByteBudget::add_in_flight(std::size_t route, std::size_t bytes) noexcept {
  routes_[route].in_flight += bytes;
  total_.in_flight += bytes;
}

void ByteBudget::remove_in_flight(std::size_t route, std::size_t bytes) noexcept {
  routes_[route].in_flight -= bytes;
  total_.in_flight -= bytes;
}

bool ByteBudget::may_send(std::size_t route, std::size_t bytes) const noexcept {
  const auto in_flight = routes_[route].in_flight;
  return in_flight + bytes <= reserve_ || in_flight == 0 || total_.in_flight + bytes <= limit_ / 2;
}

void ByteBudget::clear() noexcept {
  events_ = 0;
  total_.rows = 0;
  for (auto& usage : routes_)
    usage.rows = 0;
}

}  // namespace postrider::core
