// fuzzer --target=NAME [flags of libFuzzer] [corpus folders or files]
//
// Built by the compiler that builds the product. g++ reports coverage only by a call in each basic
// block, which libFuzzer no longer takes; the callback below turns these calls into its counters.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <iostream>

#include "faults/fuzz/targets.hpp"

namespace {

constexpr std::size_t counter_count = 65'521;  // a prime, as addresses of code come in patterns
[[gnu::section("__libfuzzer_extra_counters"), gnu::used,
  gnu::aligned(64)]] std::uint8_t counters[1U << 16U];

postrider::fuzz::Targets::mapped_type target = nullptr;

}  // namespace

// NOLINTBEGIN: the names and signatures are those of the linker and of libFuzzer
extern "C" [[gnu::no_sanitize("address", "undefined"), gnu::no_sanitize_coverage]] void
__wrap___sanitizer_cov_trace_pc() {
  ++counters[reinterpret_cast<std::uintptr_t>(__builtin_return_address(0)) % counter_count];
}

extern "C" int LLVMFuzzerInitialize(int* count, char*** arguments) {
  constexpr std::string_view flag = "--target=";
  auto targets = postrider::fuzz::answer_targets();
  targets.merge(postrider::fuzz::document_targets());
  const std::string_view first = *count > 1 ? (*arguments)[1] : "";
  if (first.starts_with(flag) && targets.contains(first.substr(flag.size()))) {
    target = targets.at(first.substr(flag.size()));
    return 0;
  }
  std::cerr << "The first argument has to be one of:\n";
  for (const auto& known : targets)
    std::cerr << "  " << flag << known.first << "\n";
  std::exit(EXIT_FAILURE);
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  target({reinterpret_cast<const char*>(bytes), size});
  return 0;
}
// NOLINTEND
