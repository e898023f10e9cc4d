#include "support/servers/database_supervisor.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <string>
#include <thread>

#include "support/servers/line_socket.hpp"
#include "support/servers/report_leftovers.hpp"

namespace postrider::testing {
namespace {

using std::chrono::milliseconds;

constexpr std::chrono::seconds supervisor_patience{90};

std::string control_socket(const std::string& folder) {
  return folder + "/control";
}

/// Polls an external process.
template <class Condition>
bool comes_true(Condition condition) {
  const auto give_up = std::chrono::steady_clock::now() + supervisor_patience;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > give_up) return false;
    std::this_thread::sleep_for(milliseconds(20));
  }
  return true;
}

/// Written whole or not at all, as it is what tests wait for.
void write_address(const std::string& folder, const std::string& server_folder, int port) {
  const auto file = supervised_address_file(folder);
  std::ofstream(file + ".new") << server_folder << "\n" << port << "\n";
  std::filesystem::rename(file + ".new", file);
}

/// Serves until a question comes, which can only be that it end, or until `parent` is gone.
void serve(const SupervisedDatabase& database, const std::string& folder, pid_t parent) {
  // Silent from here on: CTest waits until nobody holds its pipe any more.
  const int nowhere = open("/dev/null", O_RDWR | O_CLOEXEC);
  for (const int descriptor : {0, 1, 2})
    dup2(nowhere, descriptor);
  const int parent_descriptor = static_cast<int>(syscall(SYS_pidfd_open, parent, 0));
  database.with_server([&](const std::string& server_folder, int port) {
    const LineSocket socket(control_socket(folder));
    write_address(folder, server_folder, port);
    std::array<pollfd, 2> waiting{pollfd{socket.descriptor(), POLLIN, 0},
                                  pollfd{parent_descriptor, POLLIN, 0}};
    while (poll(waiting.data(), waiting.size(), -1) < 0) {
    }
    if (waiting[0].revents != 0) socket.answer([](const std::string&) { return std::string(); });
  });
}

int start(const SupervisedDatabase& database, const std::string& folder) {
  if (!database.why_missing.empty()) {
    std::cout << database.why_missing << "\n";  // The tests say so too, each by itself.
    return 0;
  }
  std::filesystem::remove_all(folder);
  std::filesystem::create_directories(folder);
  const pid_t parent = getppid();
  if (fork() == 0) {
    setsid();
    try {
      serve(database, folder, parent);
    } catch (const std::exception& failure) {
      std::ofstream(folder + "/failure") << failure.what() << "\n";
      return 1;
    }
    std::filesystem::remove_all(folder);
    return 0;
  }
  const bool there = comes_true([&] {
    return std::filesystem::exists(supervised_address_file(folder)) ||
           std::filesystem::exists(folder + "/failure");
  });
  if (there && !std::filesystem::exists(folder + "/failure")) return 0;
  std::cout << "the server did not start; see " << folder << "/failure\n";
  return 1;
}

int stop(const SupervisedDatabase& database, const std::string& folder) {
  if (!std::filesystem::exists(control_socket(folder))) return 0;
  const bool clean = nothing_is_left([&] { return database.leftovers(folder); });
  ask_line_socket(control_socket(folder), "end");
  const bool ended = comes_true([&] { return !std::filesystem::exists(folder); });
  return ended && clean ? 0 : 1;
}

}  // namespace

int supervise(const SupervisedDatabase& database, const std::vector<std::string>& words) {
  try {
    if (words.size() == 3 && words[1] == "start") return start(database, words[2]);
    if (words.size() == 3 && words[1] == "stop") return stop(database, words[2]);
  } catch (const std::exception& failure) {
    std::cout << failure.what() << "\n";
    return 1;
  }
  std::cout << "usage: " << words[0] << " start|stop DIR\n";
  return 64;
}

}  // namespace postrider::testing
