#include "store/common/pool/server_budget.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/shared_in_process.hpp"
#include "base/text.hpp"
#include "values/server_full.hpp"

namespace postrider::store {
namespace {

/// A connection is kept for at least this long, so that its pool gets some work done.
constexpr milliseconds shortest_turn{250};
constexpr std::int64_t least_server_share = 3;
constexpr std::int64_t least_left_to_others = 2;
/// One is reserved for urgent calls, and one slow statement must not stop all other stores.
constexpr std::size_t least_shared_beside_listener = 3;

/// Returns what stands between the scheme and the path.
std::string authority_of_url(const std::string& url) {
  const auto slashes = url.find("://");
  if (slashes == std::string::npos) return {};
  const auto rest = url.substr(slashes + 3);
  const auto login_end = rest.rfind('@', rest.find('/'));
  return rest.substr(0, rest.find_first_of("/?", login_end == std::string::npos ? 0 : login_end));
}

std::string parameters_of_url(const std::string& url, std::initializer_list<const char*> names) {
  const bool is_url = url.find("://") != std::string::npos;
  const auto all = is_url ? split(url.substr(url.find('?') + 1), '&') : split(url, ' ');
  std::string chosen;
  for (const auto* const name : names) {
    for (const auto& parameter : all) {
      if (parameter.starts_with(name)) chosen.append(" ").append(parameter);
    }
  }
  return chosen;
}

/// PostgreSQL has one code for all three limits.
LimitOf limit_behind(const Error& refusal) {
  const auto says = [&](const char* words) {
    return refusal.message.find(words) != std::string::npos;
  };
  if (says("connections for database")) return LimitOf::database;
  const bool is_of_user =
      refusal.origin == "mariadb" ? refusal.native_code != "1040" : says("connections for role");
  return is_of_user ? LimitOf::user : LimitOf::server;
}

}  // namespace

std::string server_of_url(const std::string& url) {
  auto server = authority_of_url(url);
  server.erase(0, server.rfind('@') + 1);
  if (server.ends_with(":5432") || server.ends_with(":3306")) server.erase(server.rfind(':'));
  return server + parameters_of_url(url, {"host=", "hostaddr=", "port=", "service=", "socket="});
}

std::string user_of_url(const std::string& url) {
  auto login = authority_of_url(url);
  login.erase(login.rfind('@') + 1);
  return login.substr(0, login.find_first_of(":@")) + parameters_of_url(url, {"user="});
}

bool operator<(const ServerBudget::Offer& left, const ServerBudget::Offer& right) {
  return std::tie(left.is_lent, left.is_busy, left.opened_at) <
         std::tie(right.is_lent, right.is_busy, right.opened_at);
}

std::shared_ptr<ServerBudget> ServerBudget::of(const std::string& url, const PoolOptions& options) {
  const auto make = [&] { return std::make_shared<ServerBudget>(options); };
  if (options.scope == PoolScope::url) return make();
  const auto* const scope = options.scope == PoolScope::server ? " in all " : " each ";
  return shared_in_process<ServerBudget>(
      std::to_string(options.max_connections) + scope + server_of_url(url), make);
}

ServerBudget::Usage ServerBudget::total(Instant now) const {
  Usage all;
  for (const auto* const pool : pools_) {
    const auto own = pool->usage(now);
    all.shared += own.shared;
    all.sessions += own.sessions;
    all.stuck += own.stuck;
  }
  return all;
}

std::size_t ServerBudget::limit() const {
  const auto parts = options_.scope == PoolScope::server ? 1 : pools_.size();
  return std::min(options_.max_connections * parts, spared_by_server_);
}

/// Whoever holds a session may also need a shared connection, so there is always room for one.
std::size_t ServerBudget::max_shared(const Usage& all) const {
  const auto set_aside = all.sessions + 1;
  return std::max(limit(), set_aside + 1) - set_aside;
}

bool ServerBudget::admit(Request& request, Instant now) {
  if (pools_.size() == 1) return true;
  const auto own = request.pool->usage(now);
  if (own.shared == 0) enqueue(request);
  if (own.shared == 0 && is_behind(request)) return false;
  const auto all = total(now);
  // A slow statement must not cost its store the leases, but slow stores must not take everything.
  const bool is_stuck = own.shared == 1 && own.stuck == 1 && 2 * all.stuck <= max_shared(all);
  own.shared == 0 || is_stuck ? enqueue(request) : withdraw(request);
  if (!line_.empty() && line_.front() != &request) return false;
  if (all.shared < max_shared(all)) return true;
  return close_one(own.shared + 2, now) ||
         (request.is_in_line && now >= request.due_at && close_one(1, now));
}

/// It chooses among the pools that have at least `least_size` shared connections.
bool ServerBudget::close_one(std::size_t least_size, Instant now) {
  Pool* chosen = nullptr;
  Offer best;
  std::size_t size = 0;
  for (auto* const pool : pools_) {
    const auto own = pool->usage(now);
    if (!own.offer || own.shared < least_size || now < own.offer->opened_at + shortest_turn)
      continue;
    const auto offer = *own.offer;
    const bool goes_by_size = offer.is_lent == best.is_lent && own.shared != size;
    if (chosen != nullptr && !(goes_by_size ? own.shared > size : offer < best)) continue;
    std::tie(chosen, best, size) = std::tuple(pool, offer, own.shared);
  }
  if (chosen == nullptr) return false;
  takes_turns_ |= size == 1;
  chosen->give_way(now);
  return !best.is_lent;
}

void ServerBudget::enqueue(Request& request) {
  if (std::exchange(request.is_in_line, true)) return;
  const auto is_later = [&](const Request* other) { return other->due_at > request.due_at; };
  line_.insert(std::ranges::find_if(line_, is_later), &request);
}

void ServerBudget::withdraw(Request& request) {
  if (!std::exchange(request.is_in_line, false)) return;
  const bool was_first = line_.front() == &request;
  line_.remove(&request);
  if (was_first && !line_.empty()) line_.front()->first_in_line->notify_one();
}

bool ServerBudget::allows_listener(Instant now) const {
  return pools_.size() == 1 || total(now).sessions < (limit() - 1) / 2;
}

bool ServerBudget::can_spare_listeners(Instant now) const {
  const auto needed = pools_.size() * (least_shared_beside_listener + 1);
  // The usage of hundreds of pools is added up only if it can change the answer.
  return needed < limit() && needed + total(now).stuck < limit();
}

void ServerBudget::shrink(Instant now) {
  if (pools_.size() == 1) return;
  const auto all = total(now);
  for (auto left = all.shared; left > max_shared(all); --left)
    close_one(1, now);
}

void ServerBudget::on_connected(const ServerFacts& server, Instant now) {
  if (server.max_connections == 0) return;
  const auto for_others = std::max(server.reserve(), least_left_to_others);
  set_room(server.limit_of, server.max_connections - server.connections - for_others, now);
}

void ServerBudget::on_failed(const Error& error, Instant now) {
  if (is_server_full(error)) set_room(limit_behind(error), -least_left_to_others, now);
}

/// A limit that only some stores have must not hold back the others.
void ServerBudget::set_room(LimitOf limit_of, std::int64_t free, Instant now) {
  const auto has_other_user = [&](const Pool* pool) { return pool->user != pools_.front()->user; };
  const bool is_of_some =
      limit_of == LimitOf::database ||
      (limit_of == LimitOf::user && std::ranges::any_of(pools_, has_other_user));
  const auto all = total(now);
  const auto own = static_cast<std::int64_t>(all.shared + all.sessions) + (is_checking_ ? 1 : 0);
  const auto room = static_cast<std::size_t>(std::max(own + free, least_server_share));
  spared_by_server_ = is_of_some ? std::max(spared_by_server_, room) : room;
  shrink(now);
}

bool ServerBudget::begin_check() {
  return !std::exchange(is_checking_, true);
}

bool ServerBudget::take_first_turn() {
  return takes_turns_ && !std::exchange(has_told_of_turns_, true);
}

}  // namespace postrider::store
