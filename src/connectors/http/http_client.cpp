#include "connectors/http/http_client.hpp"

#include <algorithm>
#include <cerrno>
#include <limits>
#include <system_error>
#include <utility>

#include "base/assert.hpp"

namespace postrider::http {
namespace {

/// libcurl walks through all connections of a multi handle at the start and at the end of each
/// request. So one handle runs only this many, and further requests go to further handles.
constexpr std::size_t requests_per_pool = 32;

short poll_events_of(int wanted) {
  return static_cast<short>(((wanted & CURL_POLL_IN) != 0 ? POLLIN : 0) |
                            ((wanted & CURL_POLL_OUT) != 0 ? POLLOUT : 0));
}

// An error or a hang-up counts as both: reading or writing finds out what it is, and the answer
// that came before it.
int curl_events_of(short happened) {
  return ((happened & ~POLLOUT) != 0 ? CURL_CSELECT_IN : 0) |
         ((happened & ~POLLIN) != 0 ? CURL_CSELECT_OUT : 0);
}

}  // namespace

/// A multi handle with its connections. Not movable: libcurl holds its address.
class Client::Pool {
 public:
  /// Returns null if the system lacks the memory or the descriptors.
  static std::unique_ptr<Pool> make(std::size_t connections) {
    // Without it the first handle would do it, which is not safe beside other threads.
    static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
    POSTRIDER_ASSERT(initialized == CURLE_OK);
    auto* const multi = curl_multi_init();
    return multi != nullptr ? std::make_unique<Pool>(multi, connections) : nullptr;
  }

  Pool(CURLM* multi, std::size_t connections) : multi_(multi) {
    const auto kept = static_cast<long>(std::min(connections, requests_per_pool));
    curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, kept);
    curl_multi_setopt(multi_, CURLMOPT_PIPELINING, static_cast<long>(CURLPIPE_NOTHING));
    curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, &Pool::on_socket);
    curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
    curl_multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, &Pool::on_timer);
    curl_multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
  }
  ~Pool() { curl_multi_cleanup(multi_); }
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;

  void add(CURL* handle) {
    const auto added = curl_multi_add_handle(multi_, handle);
    POSTRIDER_ASSERT(added == CURLM_OK);
    ++requests_;
  }

  void remove(CURL* handle) noexcept {
    curl_multi_remove_handle(multi_, handle);
    if (--requests_ == 0) idle_since_ = system_clock().steady();
  }

  void serve(const pollfd& ready) { act(ready.fd, curl_events_of(ready.revents)); }

  void serve_timer() {
    if (!timer_ || *timer_ > system_clock().steady()) return;
    timer_.reset();
    act(CURL_SOCKET_TIMEOUT, 0);
  }

  [[nodiscard]] const CURLMsg* next_message() {
    int left = 0;
    return curl_multi_info_read(multi_, &left);
  }

  [[nodiscard]] bool has_room() const noexcept { return requests_ < requests_per_pool; }
  [[nodiscard]] bool is_idle_for(std::chrono::seconds time) const {
    return requests_ == 0 && system_clock().steady() > idle_since_ + time;
  }
  /// What libcurl waits for.
  [[nodiscard]] const std::vector<pollfd>& sockets() const noexcept { return sockets_; }
  /// When it has something to do without them.
  [[nodiscard]] std::optional<Instant> timer() const noexcept { return timer_; }

 private:
  // Called by C, which no exception may cross.
  static int on_socket(CURL* /*handle*/, curl_socket_t socket, int what, void* self,
                       void* /*attached*/) noexcept {
    auto& sockets = static_cast<Pool*>(self)->sockets_;
    std::erase_if(sockets, [&](const pollfd& known) { return known.fd == socket; });
    if (what != CURL_POLL_REMOVE) sockets.push_back({socket, poll_events_of(what), 0});
    return 0;
  }

  static int on_timer(CURLM* /*multi*/, long in_ms, void* self) noexcept {
    static_cast<Pool*>(self)->timer_ =
        in_ms < 0 ? std::nullopt : std::optional(system_clock().steady() + milliseconds(in_ms));
    return 0;
  }

  void act(curl_socket_t socket, int events) {
    int left = 0;
    curl_multi_socket_action(multi_, socket, events, &left);
  }

  CURLM* const multi_;
  std::vector<pollfd> sockets_;
  std::optional<Instant> timer_;
  std::size_t requests_ = 0;
  Instant idle_since_;
};

Client::Client(RequestSettings settings) : settings_(std::move(settings)) {
  pools_.push_back(make_first_pool());
}

Client::~Client() {
  drop_transfers();
}

std::unique_ptr<Client::Pool> Client::make_first_pool() const {
  auto pool = Pool::make(settings_.options.connections);
  if (!pool) throw std::system_error(errno, std::generic_category(), "curl_multi_init");
  return pool;
}

// The first pool with room is chosen, so that no more connections are opened than run at once.
Client::Pool& Client::pool_with_room() {
  for (const auto& pool : pools_)
    if (pool->has_room()) return *pool;
  if (auto pool = Pool::make(settings_.options.connections)) pools_.push_back(std::move(pool));
  return *pools_.back();  // An overfull pool is only slower.
}

// libcurl closes the old connections of a pool only when that pool gets a request.
void Client::drop_unused_pools() {
  const auto is_unused = [&](const auto& pool) { return pool->is_idle_for(settings_.max_idle); };
  pools_.erase(std::remove_if(pools_.begin() + 1, pools_.end(), is_unused), pools_.end());
}

void Client::begin(Request request) {
  drop_unused_pools();
  if (idle_.empty()) idle_.push_back(std::make_unique<Transfer>(settings_));
  auto transfer = std::move(idle_.back());
  idle_.pop_back();
  transfer->begin(std::move(request));
  auto* const handle = transfer->handle();
  auto& pool = pool_with_room();
  pool.add(handle);
  running_.emplace(handle, Running{std::move(transfer), &pool});
}

std::vector<Response> Client::collect(milliseconds most, const Bell* bell) {
  std::vector<Response> responses;
  for (const auto& pool : pools_) {
    pool->serve_timer();
    take_ended(*pool, responses);
  }
  if (const auto next = take_overdue(responses)) {
    most = std::min(most, std::chrono::ceil<milliseconds>(*next - system_clock().steady()));
  }
  for (const auto& ready : await_sockets(responses.empty() ? most : milliseconds(0), bell)) {
    ready.pool->serve(ready.socket);
    take_ended(*ready.pool, responses);
  }
  return responses;
}

Response Client::perform(Request request) {
  POSTRIDER_ASSERT(running_.empty() && request.timeout.has_value());
  begin(std::move(request));
  std::vector<Response> responses;
  while (responses.empty())
    responses = collect(std::chrono::seconds(1));
  return std::move(responses.front());
}

std::vector<Client::ReadySocket> Client::await_sockets(milliseconds most, const Bell* bell) {
  std::vector<pollfd> watched;
  watched.reserve(running_.size() + 2);
  const auto now = system_clock().steady();
  for (const auto& pool : pools_) {
    watched.insert(watched.end(), pool->sockets().begin(), pool->sockets().end());
    if (const auto timer = pool->timer())
      most = std::min(most, std::chrono::ceil<milliseconds>(*timer - now));
  }
  if (bell != nullptr) watched.push_back({bell->descriptor(), POLLIN, 0});
  watched.push_back({bell_.descriptor(), POLLIN, 0});
  const auto bounded = std::clamp<std::int64_t>(most.count(), 0, std::numeric_limits<int>::max());
  (void)::poll(watched.data(), watched.size(), static_cast<int>(bounded));  // The caller loops.
  if (watched.back().revents != 0) bell_.silence();

  std::vector<ReadySocket> ready;
  auto next = watched.begin();
  for (const auto& pool : pools_) {
    for (const auto end = next + std::ssize(pool->sockets()); next != end; ++next)
      if (next->revents != 0) ready.push_back({*next, pool.get()});
  }
  return ready;
}

void Client::take_ended(Pool& pool, std::vector<Response>& responses) {
  while (const auto* const message = pool.next_message()) {
    if (message->msg != CURLMSG_DONE) continue;
    responses.push_back(end_transfer(message->easy_handle, message->data.result));
  }
}

/// Returns the earliest deadline among the requests that keep running.
std::optional<Instant> Client::take_overdue(std::vector<Response>& responses) {
  if (!settings_.header_timeout && !settings_.body_timeout) return std::nullopt;
  const auto now = system_clock().steady();
  std::optional<Instant> next;
  for (auto entry = running_.begin(); entry != running_.end();) {
    const auto& [handle, running] = *entry++;
    const auto deadline = running.transfer->deadline();
    if (!deadline) continue;
    if (*deadline <= now) {
      responses.push_back(end_transfer(handle, CURLE_OPERATION_TIMEDOUT));
    } else if (!next || *deadline < *next) {
      next = deadline;
    }
  }
  return next;
}

std::optional<Response> Client::cancel(AttemptId attempt) {
  for (const auto& [handle, running] : running_) {
    if (running.transfer->attempt() == attempt)
      return end_transfer(handle, CURLE_ABORTED_BY_CALLBACK);
  }
  return std::nullopt;
}

Response Client::end_transfer(CURL* handle, CURLcode code) {
  auto ended = running_.extract(handle);
  ended.mapped().pool->remove(handle);
  idle_.push_back(std::move(ended.mapped().transfer));
  return idle_.back()->end(code);
}

void Client::wake() noexcept {
  woken_ = true;
  bell_.ring();
}

void Client::disconnect() {
  drop_transfers();
  pools_.resize(1);
  pools_.front() = make_first_pool();  // with the old one its connections end
}

void Client::drop_transfers() noexcept {
  for (const auto& [handle, running] : running_)
    running.pool->remove(handle);
  running_.clear();
  idle_.clear();
}

}  // namespace postrider::http
