// Both sides sign batches of ten over the same number of connections. The endpoint gives a fixed
// answer and checks no signature, because moto would be the bottleneck of both.
#include <algorithm>
#include <map>
#include <optional>
#include <stdexcept>

#include <curl/curl.h>

#include <postrider/publisher/aws.hpp>

#include "bench/publishers/race.hpp"
#include "connectors/aws/aws_options.hpp"
#include "support/servers/http_endpoint.hpp"

namespace postrider::bench {
namespace {

constexpr std::size_t sqs_batch = 10;

testing::Reply all_successful() {
  auto reply = testing::Reply::of(200);
  reply.body = R"({"Failed":[],"Successful":[)";
  for (std::size_t id = 0; id < sqs_batch; ++id) {
    reply.body += R"({"Id":")" + std::to_string(id) + R"(","MD5OfMessageAttributes":")" +
                  std::string(32, 'a') + R"(","MD5OfMessageBody":")" + std::string(32, 'b') +
                  R"(","MessageId":"0190a5b2-7c3d-7e4f-8a6b-000000000000"},)";
  }
  reply.body.back() = ']';
  reply.body += '}';
  return reply;
}

class BareSqsClient {
 public:
  BareSqsClient(std::string url, std::size_t messages) : url_(std::move(url)), messages_(messages) {
    for (std::size_t i = 0; i < AwsOptions().connections; ++i) {
      CURL* const easy = curl_easy_init();
      curl_easy_setopt(easy, CURLOPT_URL, url_.c_str());
      curl_easy_setopt(easy, CURLOPT_PROXY, "");
      curl_easy_setopt(easy, CURLOPT_AWS_SIGV4, "aws:amz:eu-west-1:sqs");
      curl_easy_setopt(easy, CURLOPT_USERPWD, "AKIAEVERYTHING:secret");
      curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers_);
      curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &keep_response);
      curl_easy_setopt(easy, CURLOPT_WRITEDATA, &exchanges_[easy].response);
      start_next(easy);
    }
  }
  ~BareSqsClient() {
    for (const auto& [easy, exchange] : exchanges_)
      curl_easy_cleanup(easy);
    curl_multi_cleanup(multi_);
    curl_slist_free_all(headers_);
  }
  BareSqsClient(const BareSqsClient&) = delete;
  BareSqsClient& operator=(const BareSqsClient&) = delete;

  void run() {
    int ignored = 0;
    for (std::size_t answered = 0; answered < messages_;) {
      curl_multi_poll(multi_, nullptr, 0, 1000, nullptr);
      curl_multi_perform(multi_, &ignored);
      while (const auto* done = curl_multi_info_read(multi_, &ignored)) {
        CURL* const easy = done->easy_handle;
        if (exchanges_[easy].response.find(R"("Failed":[])") == std::string::npos) {
          throw std::runtime_error("the endpoint refuses");
        }
        curl_multi_remove_handle(multi_, easy);
        start_next(easy);
        answered += sqs_batch;
      }
    }
  }

 private:
  struct Exchange {
    std::string request;
    std::string response;
  };

  static std::size_t keep_response(char* bytes, std::size_t size, std::size_t count, void* text) {
    static_cast<std::string*>(text)->append(bytes, size * count);
    return size * count;
  }

  void start_next(CURL* easy) {
    if (sent_ == messages_) return;
    auto& [json, response] = exchanges_[easy];
    response.clear();
    json = R"({"QueueUrl":")" + url_ + R"(123456789012/events","Entries":[)";
    for (std::size_t id = 0; id < sqs_batch && sent_ < messages_; ++id) {
      json.append(R"({"Id":")").append(std::to_string(id)).append(R"(","MessageBody":")");
      json.append(payload).append(R"(","MessageAttributes":{)");
      for (const auto& [name, value] : bare_headers(++sent_)) {
        json.append("\"").append(name).append(R"(":{"DataType":"String","StringValue":")");
        json.append(value).append(R"("},)");
      }
      json.back() = '}';
      json += "},";
    }
    json.back() = ']';
    json += '}';
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS, json.c_str());
    curl_multi_add_handle(multi_, easy);
  }

  const std::string url_;
  const std::size_t messages_;
  std::size_t sent_ = 0;
  CURLM* multi_ = curl_multi_init();
  curl_slist* headers_ =
      curl_slist_append(curl_slist_append(nullptr, "Content-Type: application/x-amz-json-1.0"),
                        "X-Amz-Target: AmazonSQS.SendMessageBatch");
  std::map<CURL*, Exchange> exchanges_;
};

}  // namespace

void race_sqs(const Race& race) {
  const std::vector replies{all_successful()};
  std::optional<testing::HttpEndpoint> endpoint(std::in_place, replies);
  race({.bare = [&](std::size_t messages) { BareSqsClient(endpoint->url("/"), messages).run(); },
        .publisher =
            [&] {
              return make_aws_publisher(testing::aws_options<AwsOptions>(
                  "sqs://eu-west-1/123456789012/events", endpoint->port()));
            },
        .clear = [&](std::size_t) { endpoint.emplace(replies); },
        .divisor = 4,
        .only_payload = payload});
}

}  // namespace postrider::bench
