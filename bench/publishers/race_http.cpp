#include <map>
#include <memory>
#include <optional>

#include <curl/curl.h>

#include <postrider/publisher/http.hpp>

#include "bench/publishers/race.hpp"
#include "support/servers/http_endpoint.hpp"

namespace postrider::bench {
namespace {

class BareClient {
 public:
  BareClient(const std::string& url, std::size_t connections, std::size_t messages)
      : messages_(messages) {
    for (std::size_t i = 0; i < connections; ++i) {
      CURL* const easy = curl_easy_init();
      curl_easy_setopt(easy, CURLOPT_URL, url.c_str());
      curl_easy_setopt(easy, CURLOPT_PROXY, "");
      curl_easy_setopt(easy, CURLOPT_POSTFIELDS, payload.c_str());
      curl_easy_setopt(easy, CURLOPT_FAILONERROR, 1L);
      curl_easy_setopt(easy, CURLOPT_USERAGENT, "bare-curl/0.1.0");
      start_next(easy);
    }
  }
  ~BareClient() {
    for (const auto& [easy, headers] : headers_) {
      curl_easy_cleanup(easy);
      curl_slist_free_all(headers);
    }
    curl_multi_cleanup(multi_);
  }
  BareClient(const BareClient&) = delete;
  BareClient& operator=(const BareClient&) = delete;

  void run() {
    int ignored = 0;
    for (std::size_t answered = 0; answered < messages_;) {
      curl_multi_poll(multi_, nullptr, 0, 1000, nullptr);
      curl_multi_perform(multi_, &ignored);
      while (const auto* done = curl_multi_info_read(multi_, &ignored)) {
        if (done->data.result != CURLE_OK) throw std::runtime_error("the endpoint refuses");
        CURL* const easy = done->easy_handle;
        curl_multi_remove_handle(multi_, easy);
        start_next(easy);
        ++answered;
      }
    }
  }

 private:
  void start_next(CURL* easy) {
    auto& headers = headers_[easy];
    if (sent_ == messages_) return;
    curl_slist_free_all(std::exchange(headers, nullptr));
    for (const auto& [name, value] : bare_headers(++sent_))
      headers = curl_slist_append(headers, (std::string(name) + ": " + value).c_str());
    headers = curl_slist_append(headers, "webhook-timestamp: 1720000000");
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers);
    curl_multi_add_handle(multi_, easy);
  }

  const std::size_t messages_;
  std::size_t sent_ = 0;
  CURLM* multi_ = curl_multi_init();
  std::map<CURL*, curl_slist*> headers_;
};

}  // namespace

void race_http(const Race& race) {
  const auto connections = HttpOptions().connections;
  std::optional<testing::HttpEndpoint> endpoint(std::in_place);
  const auto publisher = [&] {
    HttpOptions options;
    options.url = endpoint->url();
    options.plain_http = true;
    options.allow = {"127.0.0.1"};
    return make_http_publisher(options);
  };
  race({.bare =
            [&](std::size_t messages) { BareClient(endpoint->url(), connections, messages).run(); },
        .publisher = publisher,
        .clear = [&](std::size_t) { endpoint.emplace(); },
        .divisor = 8});
}

}  // namespace postrider::bench
