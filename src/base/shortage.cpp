#include "base/shortage.hpp"

#include <sysexits.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <new>
#include <system_error>

namespace postrider {
namespace {

constexpr std::string_view no_thread =
    "the system refused to start a thread. Raise the limit on threads or memory (ulimit -u, "
    "ulimit -v, TasksMax), or configure fewer routes or a lower concurrency.";
constexpr std::string_view no_descriptor =
    "the system refused to open a file. Raise the limit on open files (ulimit -n, LimitNOFILE), or "
    "configure fewer routes or a lower concurrency.";
constexpr std::string_view no_memory =
    "the system refused to give more memory. Raise the limit on memory (ulimit -v), or configure "
    "fewer routes or smaller batches.";

std::atomic<bool> process_works = false;
std::terminate_handler earlier_terminate_handler = nullptr;

// It allocates nothing.
void exit_if_shortage(const std::exception& thrown) {
  const auto message = describe_shortage(thrown);
  if (message.empty()) return;
  // Several threads may run into the same limit, and one of them is enough to say so.
  static std::atomic<bool> exiting = false;
  while (exiting.exchange(true))
    ::pause();
  std::fprintf(stderr, "postrider: %.*s\n", static_cast<int>(message.size()), message.data());
  std::_Exit(process_works ? EX_TEMPFAIL : EX_CONFIG);
}

[[noreturn]] void on_terminate() {
  try {
    if (std::current_exception()) throw;
  } catch (const std::exception& thrown) {
    exit_if_shortage(thrown);
  } catch (...) {  // The earlier handler reports it.
  }
  earlier_terminate_handler();
  std::abort();
}

}  // namespace

int required_descriptor(int descriptor, const char* call) {
  if (descriptor < 0) throw std::system_error(errno, std::generic_category(), call);
  return descriptor;
}

std::string_view describe_shortage(const std::exception& thrown) noexcept {
  // Boost's system_error is not the standard one, but both quote the system's message.
  const auto quotes = [&thrown](int code) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): a known code has a constant text, and needs no memory.
    return std::strstr(thrown.what(), std::strerror(code)) != nullptr;
  };
  if (dynamic_cast<const std::bad_alloc*>(&thrown) != nullptr || quotes(ENOMEM)) return no_memory;
  if (quotes(EMFILE) || quotes(ENFILE)) return no_descriptor;
  return quotes(EAGAIN) ? no_thread : std::string_view();
}

void exit_on_shortage() {
  earlier_terminate_handler = std::set_terminate(on_terminate);
}

void note_process_works() noexcept {
  process_works.store(true, std::memory_order_relaxed);
}

}  // namespace postrider
