#include "runner/common/handler_process.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>

#include <fmt/format.h>

namespace postrider::runner {

std::vector<std::string> handler_environment(const std::map<std::string, std::string>& added,
                                             const std::vector<std::string>& withheld) {
  std::vector<std::string> environment;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    const std::string_view text(*entry);
    const std::string name(text.substr(0, text.find('=')));
    if (std::ranges::count(withheld, name) > 0) continue;
    if (!text.starts_with("POSTRIDER_") && added.count(name) == 0) environment.emplace_back(text);
  }
  for (const auto& [name, value] : added)
    environment.push_back(fmt::format("{}={}", name, value));
  return environment;
}

void write_to_standard_error(std::string_view text) {
  // A write of this size either fits into a pipe or would have to wait.
  constexpr std::size_t written_at_once = 4096;
  while (!text.empty()) {
    pollfd error{STDERR_FILENO, POLLOUT, 0};
    if (::poll(&error, 1, 0) != 1) return;
    const auto size = write(STDERR_FILENO, text.data(), std::min(text.size(), written_at_once));
    if (size <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(size));
  }
}

}  // namespace postrider::runner
