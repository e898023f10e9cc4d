#include "connectors/aws/aws_server.hpp"

#include <array>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <memory>
#include <stdexcept>
#include <utility>

#include <curl/curl.h>

#include "base/base64.hpp"

namespace postrider::testing {
namespace {

std::string moto_python() {
  const std::unique_ptr<FILE, int (*)(FILE*)> script(
      // NOLINTNEXTLINE(bugprone-command-processor): the command is a constant.
      ::popen("'" POSTRIDER_TEST_SOURCE_DIR "/scripts/fetch-moto' --where", "r"), ::pclose);
  std::array<char, 4096> line{};
  if (!script || std::fgets(line.data(), static_cast<int>(line.size()), script.get()) == nullptr)
    return {};
  const std::string path = line.data();
  return path.substr(0, path.find('\n'));
}

std::size_t append_response(char* bytes, std::size_t size, std::size_t count, void* text) {
  static_cast<std::string*>(text)->append(bytes, size * count);
  return size * count;
}

}  // namespace

AwsServer::AwsServer(const std::string& python) {
  start({python, "-B", POSTRIDER_TEST_SOURCE_DIR "/tests/connectors/aws/aws_server.py",
         std::to_string(port())},
        "ready");
}

AwsServer* AwsServer::shared() {
  static const auto python = moto_python();
  if (python.empty()) {
    [] {
      constexpr auto why = "moto is not installed; run scripts/fetch-moto";
      if (std::getenv("CI") != nullptr) FAIL() << why;  // NOLINT(concurrency-mt-unsafe)
      GTEST_SKIP() << why;
    }();
    return nullptr;
  }
  static AwsServer server(python);
  return &server;
}

std::string AwsServer::create(const std::string& service, bool fifo) {
  const auto name = "events-" + std::to_string(++queues_) + (fifo ? ".fifo" : "");
  control("create", {{"name", name}, {"topic", service == "sns"}});
  return service + "://eu-west-1/123456789012/" + name;
}

std::vector<Received> AwsServer::received(const std::string& url) const {
  std::vector<Received> all;
  for (const auto& message : control("messages", {{"name", url.substr(url.rfind('/') + 1)}})) {
    auto headers = message["headers"].get<std::map<std::string, std::string>>();
    all.push_back({headers["postrider-id"], headers["postrider-type"],
                   decode_base64(message["payload"].get<std::string>()).value(),
                   headers["content-type"], Headers(headers.begin(), headers.end())});
  }
  return all;
}

nlohmann::json AwsServer::control(const std::string& method,
                                  const nlohmann::json& arguments) const {
  const std::unique_ptr<CURL, void (*)(CURL*)> curl(curl_easy_init(), curl_easy_cleanup);
  const auto url = "http://" + address() + "/control/" + method;
  const auto body = arguments.dump();
  std::string response;
  curl_easy_setopt(curl.get(), CURLOPT_URL, url.c_str());
  curl_easy_setopt(curl.get(), CURLOPT_PROXY, "");
  curl_easy_setopt(curl.get(), CURLOPT_POSTFIELDS, body.c_str());
  curl_easy_setopt(curl.get(), CURLOPT_WRITEFUNCTION, &append_response);
  curl_easy_setopt(curl.get(), CURLOPT_WRITEDATA, &response);
  if (curl_easy_perform(curl.get()) != CURLE_OK) throw std::runtime_error("moto failed: " + method);
  return nlohmann::json::parse(response);
}

}  // namespace postrider::testing
