#include "connectors/kafka/kafka_client.hpp"

#include <poll.h>

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "connectors/kafka/kafka_errors.hpp"
#include "connectors/kafka/kafka_token.hpp"

namespace postrider::kafka {
namespace {

/// Metadata and errors cannot be awaited together, so connecting looks at both in turn.
constexpr int connect_turn_ms = 2;
/// librdkafka can report that all brokers are down before it has tried every address. It counts a
/// broker as down when one of its addresses has failed, and `localhost` has two. It may also try
/// the first server of the URL before it knows of the others. This is the time that the others get.
constexpr milliseconds other_addresses_time{3000};

rd_kafka_queue_t* event_queue(rd_kafka_t* handle) {
  if (rd_kafka_type(handle) == RD_KAFKA_PRODUCER) return rd_kafka_queue_get_main(handle);
  rd_kafka_poll_set_consumer(handle);
  return rd_kafka_queue_get_consumer(handle);
}

std::optional<Error> token_failure(const rd_kafka_t* handle) {
  auto* const login = TokenLogin::of(handle);
  return login == nullptr ? std::nullopt : login->failure();
}

bool has_metadata(rd_kafka_t* handle) {
  char* const cluster_id = rd_kafka_clusterid(handle, 0);
  if (cluster_id == nullptr) return false;
  rd_kafka_mem_free(handle, cluster_id);
  return true;
}

}  // namespace

int timeout_ms(milliseconds patience) noexcept {
  constexpr milliseconds longest = std::chrono::minutes(30);  // fits an int in microseconds too
  return static_cast<int>(std::clamp(patience, milliseconds(0), longest).count());
}

void Wakeup::watch(rd_kafka_queue_t* queue) noexcept {
  rd_kafka_queue_cb_event_enable(
      queue, [](rd_kafka_t*, void* bell) { static_cast<Bell*>(bell)->ring(); }, &bell_);
}

void Wakeup::cancel() noexcept {
  cancelled_ = true;
  interrupt();
}

void Wakeup::interrupt() noexcept {
  interrupted_ = true;
  bell_.ring();
}

bool Wakeup::wait(milliseconds patience) {
  pollfd bell{bell_.descriptor(), POLLIN, 0};
  ::poll(&bell, 1, timeout_ms(patience));
  bell_.silence();
  return !interrupted_.exchange(false);
}

Result<Client> Client::connect(rd_kafka_type_t type, const KafkaCluster& cluster, Properties role,
                               Wakeup& wakeup, Deadline deadline) {
  auto conf = configure(cluster, std::move(role));
  if (!conf) return std::move(conf).error();
  const int events = type == RD_KAFKA_PRODUCER ? RD_KAFKA_EVENT_DR : RD_KAFKA_EVENT_REBALANCE;
  rd_kafka_conf_set_events(conf->get(), events | RD_KAFKA_EVENT_ERROR);
  auto login = uses_token(cluster) ? std::make_unique<TokenLogin>(cluster) : nullptr;
  if (login) login->install(conf->get());

  std::array<char, 256> reason{};  // names properties and files, never their content
  OwnedClient handle(rd_kafka_new(type, conf->get(), reason.data(), reason.size()));
  if (!handle) {
    return invalid_settings(fmt::format("librdkafka: {}. Correct the setting.", reason.data()));
  }
  (void)conf->release();  // The handle owns it, but only on success.
  if (login.release() != nullptr) {
    const Owned<rd_kafka_error_t> error(rd_kafka_sasl_background_callbacks_enable(handle.get()));
    if (error) return error_of(rd_kafka_error_code(error.get()));
  }

  Client client(std::move(handle), wakeup, cluster.sasl_mechanism);
  const auto patience = std::min(deadline.remaining(), cluster.connect_timeout);
  const auto insistence = has_one_address(cluster) ? milliseconds(0) : other_addresses_time;
  auto up = client.await_metadata(wakeup, Deadline::after(insistence), Deadline::after(patience));
  if (!up) return std::move(up).error();
  return client;
}

Client::Client(OwnedClient handle, Wakeup& wakeup, std::string sasl_mechanism)
    : handle_(std::move(handle)),
      queue_(event_queue(handle_.get())),
      sasl_mechanism_(std::move(sasl_mechanism)) {
  wakeup.watch(queue());
}

Result<void> Client::await_metadata(const Wakeup& wakeup, Deadline insistence, Deadline deadline) {
  while (!has_metadata(handle())) {
    const Owned<rd_kafka_event_t> event(rd_kafka_queue_poll(queue(), connect_turn_ms));
    note_error(event.get());
    if (auto no_token = token_failure(handle())) return *no_token;
    // An unknown name is the fault of one server, but all of them would refuse a login.
    const bool refused = cause_ && *cause_ != RD_KAFKA_RESP_ERR__RESOLVE;
    const bool hopeless = failure_ && (refused || insistence.passed());
    if (!hopeless && !deadline.passed() && !wakeup.cancelled()) continue;
    return cause_ ? explain(*cause_) : failure_.value_or(error_of(RD_KAFKA_RESP_ERR__TIMED_OUT));
  }
  // What failed on the way here no longer counts.
  while (next_event()) {
  }
  cause_.reset();
  if (rd_kafka_fatal_error(handle(), nullptr, 0) == RD_KAFKA_RESP_ERR_NO_ERROR) failure_.reset();
  return {};
}

Owned<rd_kafka_event_t> Client::next_event() {
  Owned<rd_kafka_event_t> event(rd_kafka_queue_poll(queue(), 0));
  note_error(event.get());
  return event;
}

Error Client::explain(rd_kafka_resp_err_t native) const {
  if (native != RD_KAFKA_RESP_ERR__AUTHENTICATION) return error_of(native);
  return token_failure(handle()).value_or(login_error(sasl_mechanism_, rd_kafka_version()));
}

void Client::note_error(rd_kafka_event_t* event) {
  if (rd_kafka_event_type(event) != RD_KAFKA_EVENT_ERROR) return;
  const auto native = true_code(rd_kafka_event_error(event), rd_kafka_event_error_string(event));
  if (rd_kafka_event_error_is_fatal(event) != 0 || native == RD_KAFKA_RESP_ERR__FATAL) {
    failure_ = error_of(rd_kafka_fatal_error(handle(), nullptr, 0));
  } else if (native == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN) {
    failure_ = explain(cause_.value_or(native));
  } else if (native == RD_KAFKA_RESP_ERR__SSL || native == RD_KAFKA_RESP_ERR__AUTHENTICATION ||
             native == RD_KAFKA_RESP_ERR__RESOLVE) {
    cause_ = native;
  }
}

}  // namespace postrider::kafka
