#include "support/servers/server_process.hpp"

#include <unistd.h>

#include <fstream>
#include <stdexcept>
#include <thread>
#include <utility>

namespace postrider::testing {
namespace {

constexpr std::chrono::seconds patience{60};

}  // namespace

std::string find_server(const std::string& program) {
  const auto in_sbin = "/usr/sbin/" + program;
  return ::access(in_sbin.c_str(), X_OK) == 0 ? in_sbin : find_program(program);
}

void ServerProcess::start(std::vector<std::string> arguments, std::string ready) {
  arguments_ = std::move(arguments);
  ready_ = std::move(ready);
  restart();
}

void ServerProcess::restart() {
  if (process_) process_->stop(patience);
  const auto from = log().size();
  process_.emplace(arguments_, Environment{}, folder_.file("log"));
  await_log(ready_, from);
}

void ServerProcess::signal(int number, const std::string& done) {
  const auto from = log().size();
  process_.value().signal(number);
  await_log(done, from);
}

std::string ServerProcess::log() const {
  std::string text;
  std::getline(std::ifstream(folder_.file("log")), text, '\0');
  return text;
}

void ServerProcess::await_log(const std::string& text, std::size_t from) {
  const auto until = std::chrono::steady_clock::now() + patience;
  while (log().find(text, from) == std::string::npos) {
    if (!process_.value().running() || std::chrono::steady_clock::now() > until) {
      throw std::runtime_error("the server never logged '" + text + "':\n" + log());
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(2));  // Polls another process.
  }
}

}  // namespace postrider::testing
