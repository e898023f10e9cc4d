#include "publisher/http/http_client.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/assert.hpp"

namespace postrider::http {

Client::Client(RequestSettings settings) : settings_(std::move(settings)), multi_(make_multi()) {}

Client::~Client() {
  drop_transfers();
}

Client::Multi Client::make_multi() const {
  // Without it the first handle would do it, which is not safe beside other threads.
  static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
  POSTRIDER_ASSERT(initialized == CURLE_OK);
  Multi multi(curl_multi_init());
  POSTRIDER_ASSERT(multi != nullptr);
  const auto connections = static_cast<long>(settings_.options.connections);
  curl_multi_setopt(multi.get(), CURLMOPT_MAXCONNECTS, connections);
  curl_multi_setopt(multi.get(), CURLMOPT_PIPELINING, static_cast<long>(CURLPIPE_NOTHING));
  return multi;
}

void Client::begin(const Request& request) {
  if (idle_.empty()) idle_.push_back(std::make_unique<Transfer>(settings_));
  auto transfer = std::move(idle_.back());
  idle_.pop_back();
  transfer->begin(request);
  auto* const handle = transfer->handle();
  const auto added = curl_multi_add_handle(multi_.get(), handle);
  POSTRIDER_ASSERT(added == CURLM_OK);
  running_.emplace(handle, std::move(transfer));
}

std::vector<Response> Client::collect() {
  int left = 0;
  curl_multi_perform(multi_.get(), &left);
  std::vector<Response> responses;
  while (const auto* const message = curl_multi_info_read(multi_.get(), &left)) {
    if (message->msg != CURLMSG_DONE) continue;
    const auto code = message->data.result;  // removing the handle frees the message
    auto ended = running_.extract(message->easy_handle);
    curl_multi_remove_handle(multi_.get(), ended.key());
    responses.push_back(ended.mapped()->end(code));
    idle_.push_back(std::move(ended.mapped()));
  }
  return responses;
}

void Client::wait(milliseconds most) {
  const auto bounded = std::clamp<std::int64_t>(most.count(), 0, std::numeric_limits<int>::max());
  curl_multi_poll(multi_.get(), nullptr, 0, static_cast<int>(bounded), nullptr);
}

void Client::wake() noexcept {
  woken_ = true;
  const MutexLock lock(multi_mutex_);
  curl_multi_wakeup(multi_.get());
}

void Client::disconnect() {
  drop_transfers();
  auto fresh = make_multi();
  const MutexLock lock(multi_mutex_);
  multi_ = std::move(fresh);  // with the old one its connections end
}

void Client::drop_transfers() noexcept {
  for (const auto& [handle, transfer] : running_)
    curl_multi_remove_handle(multi_.get(), handle);
  running_.clear();
  idle_.clear();
}

}  // namespace postrider::http
