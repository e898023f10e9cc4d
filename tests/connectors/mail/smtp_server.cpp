#include "connectors/mail/smtp_server.hpp"

#include <filesystem>
#include <fstream>
#include <utility>

namespace postrider::testing {

SmtpServer::SmtpServer(std::vector<std::string> settings) {
  settings.insert(
      settings.begin(),
      {POSTRIDER_TEST_PYTHON, POSTRIDER_TEST_SOURCE_DIR "/tests/connectors/mail/smtp_server.py",
       std::to_string(port()), folder().path()});
  start(std::move(settings), "ready\n");
}

std::vector<nlohmann::json> SmtpServer::mails() const {
  std::vector<nlohmann::json> all;
  std::ifstream file(folder().file("mails"));
  // A line without its end is still being written.
  for (std::string line; std::getline(file, line) && !file.eof();)
    all.push_back(nlohmann::json::parse(line));
  return all;
}

void SmtpServer::set_frozen(bool frozen) const {
  const auto marker = folder().write("frozen", "");
  if (!frozen) std::filesystem::remove(marker);
}

}  // namespace postrider::testing
