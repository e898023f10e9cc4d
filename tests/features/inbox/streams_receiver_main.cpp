// streams-receiver URL
#include "features/inbox/receiver_program.hpp"
#include "features/inbox/stream_members.hpp"

int main(int count, char** words) {
  using namespace postrider::testing;
  const std::string url = words[count - 1];
  return run_receiver_program(url.starts_with("nats") ? nats_member(url) : redis_member(url));
}
