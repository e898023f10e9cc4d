#include "publisher/http/http_client.hpp"

#include <algorithm>
#include <cerrno>
#include <limits>
#include <system_error>
#include <utility>

#include "base/assert.hpp"

namespace postrider::http {
namespace {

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

Client::Client(RequestSettings settings) : settings_(std::move(settings)), multi_(make_multi()) {}

Client::~Client() {
  drop_transfers();
}

Client::Multi Client::make_multi() {
  // Without it the first handle would do it, which is not safe beside other threads.
  static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
  POSTRIDER_ASSERT(initialized == CURLE_OK);
  Multi multi(curl_multi_init());
  if (multi == nullptr) throw std::system_error(errno, std::generic_category(), "curl_multi_init");
  const auto connections = static_cast<long>(settings_.options.connections);
  curl_multi_setopt(multi.get(), CURLMOPT_MAXCONNECTS, connections);
  curl_multi_setopt(multi.get(), CURLMOPT_PIPELINING, static_cast<long>(CURLPIPE_NOTHING));
  curl_multi_setopt(multi.get(), CURLMOPT_SOCKETFUNCTION, &Client::on_socket);
  curl_multi_setopt(multi.get(), CURLMOPT_SOCKETDATA, this);
  curl_multi_setopt(multi.get(), CURLMOPT_TIMERFUNCTION, &Client::on_timer);
  curl_multi_setopt(multi.get(), CURLMOPT_TIMERDATA, this);
  return multi;
}

int Client::on_socket(CURL* /*handle*/, curl_socket_t socket, int what, void* self,
                      void* /*attached*/) noexcept {
  auto& sockets = static_cast<Client*>(self)->sockets_;
  std::erase_if(sockets, [&](const pollfd& known) { return known.fd == socket; });
  if (what != CURL_POLL_REMOVE) sockets.push_back({socket, poll_events_of(what), 0});
  return 0;
}

int Client::on_timer(CURLM* /*multi*/, long in_ms, void* self) noexcept {
  static_cast<Client*>(self)->timer_ =
      in_ms < 0 ? std::nullopt : std::optional(system_clock().steady() + milliseconds(in_ms));
  return 0;
}

void Client::begin(Request request) {
  if (idle_.empty()) idle_.push_back(std::make_unique<Transfer>(settings_));
  auto transfer = std::move(idle_.back());
  idle_.pop_back();
  transfer->begin(std::move(request));
  auto* const handle = transfer->handle();
  const auto added = curl_multi_add_handle(multi_.get(), handle);
  POSTRIDER_ASSERT(added == CURLM_OK);
  running_.emplace(handle, std::move(transfer));
}

std::vector<Response> Client::collect(milliseconds most, const Bell* bell) {
  std::vector<Response> responses;
  serve_timer();
  take_ended(responses);
  if (const auto next = take_overdue(responses)) {
    most = std::min(most, std::chrono::ceil<milliseconds>(*next - system_clock().steady()));
  }
  for (const auto& ready : await_sockets(responses.empty() ? most : milliseconds(0), bell)) {
    int left = 0;
    curl_multi_socket_action(multi_.get(), ready.fd, curl_events_of(ready.revents), &left);
    take_ended(responses);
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

void Client::serve_timer() {
  if (!timer_ || *timer_ > system_clock().steady()) return;
  timer_.reset();
  int left = 0;
  curl_multi_socket_action(multi_.get(), CURL_SOCKET_TIMEOUT, 0, &left);
}

std::vector<pollfd> Client::await_sockets(milliseconds most, const Bell* bell) {
  if (timer_) {
    most = std::min(most, std::chrono::ceil<milliseconds>(*timer_ - system_clock().steady()));
  }
  const auto bounded = std::clamp<std::int64_t>(most.count(), 0, std::numeric_limits<int>::max());
  auto ready = sockets_;
  if (bell != nullptr) ready.push_back({bell->descriptor(), POLLIN, 0});
  ready.push_back({bell_.descriptor(), POLLIN, 0});
  (void)::poll(ready.data(), ready.size(), static_cast<int>(bounded));  // The caller loops.
  if (ready.back().revents != 0) bell_.silence();
  ready.resize(sockets_.size());
  std::erase_if(ready, [](const pollfd& socket) { return socket.revents == 0; });
  return ready;
}

void Client::take_ended(std::vector<Response>& responses) {
  int left = 0;
  while (const auto* const message = curl_multi_info_read(multi_.get(), &left)) {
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
    const auto& [handle, transfer] = *entry++;
    const auto deadline = transfer->deadline();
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
  for (const auto& [handle, transfer] : running_) {
    if (transfer->attempt() == attempt) return end_transfer(handle, CURLE_ABORTED_BY_CALLBACK);
  }
  return std::nullopt;
}

Response Client::end_transfer(CURL* handle, CURLcode code) {
  auto ended = running_.extract(handle);
  curl_multi_remove_handle(multi_.get(), handle);
  idle_.push_back(std::move(ended.mapped()));
  return idle_.back()->end(code);
}

void Client::wake() noexcept {
  woken_ = true;
  bell_.ring();
}

void Client::disconnect() {
  drop_transfers();
  multi_ = make_multi();  // with the old one its connections end
}

void Client::drop_transfers() noexcept {
  for (const auto& [handle, transfer] : running_)
    curl_multi_remove_handle(multi_.get(), handle);
  running_.clear();
  idle_.clear();
}

}  // namespace postrider::http
