#include "connectors/kafka/kafka_handles.hpp"

#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <thread>

#include "connectors/kafka/kafka_token.hpp"

namespace postrider::kafka {
namespace {

constexpr std::chrono::seconds destroy_patience{2};
/// Each holds threads and sockets until its requests time out.
constexpr int most_ending_clients = 16;

}  // namespace

// librdkafka waits here, without a deadline, for a name lookup or an unanswered offset commit.
void DestroyClient::operator()(rd_kafka_t* client) const noexcept {
  static std::atomic<int> ending{0};
  const bool may_detach = ++ending <= most_ending_clients;
  std::packaged_task<void()> destroy([client, kept = borrowed] {
    const std::unique_ptr<TokenLogin> login(TokenLogin::of(client));
    rd_kafka_destroy_flags(client, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
    --ending;
  });
  const auto done = destroy.get_future();
  std::thread thread(std::move(destroy));
  if (may_detach && done.wait_for(destroy_patience) == std::future_status::timeout) {
    thread.detach();
  } else {
    thread.join();
  }
}

}  // namespace postrider::kafka
