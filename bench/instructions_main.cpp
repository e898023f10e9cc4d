// bench-instructions --events N
//
// Carries N events through the core and prints nothing: scripts/count-instructions watches.
#include "bench/arguments.hpp"
#include "bench/carrier.hpp"

int main(int count, char** words) {
  using namespace postrider::bench;
  const auto events = Arguments(count, words).number("events", 0);
  Carrier().carry(static_cast<std::size_t>(events) / batch_size);
}
