// These tests hold for Linux's forms and for the portable ones.
#include "base/system.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>

#include "base/bell.hpp"
#include "base/sigpipe_guard.hpp"

namespace postrider {
namespace {

bool has_poll_event(int descriptor, short events) {
  pollfd watched{descriptor, events, 0};
  return ::poll(&watched, 1, 0) > 0;
}

TEST(SystemCalls, one_silence_ends_more_rings_than_a_pipe_holds) {
  Bell bell;
  EXPECT_FALSE(bell.silence());
  for (int ring = 0; ring < 10'000; ++ring)
    bell.ring();
  EXPECT_TRUE(has_poll_event(bell.descriptor(), POLLIN));
  EXPECT_TRUE(bell.silence());
  EXPECT_FALSE(has_poll_event(bell.descriptor(), POLLIN));
}

TEST(SystemCalls, a_started_program_inherits_neither_a_bell_nor_a_socket) {
  const Bell bell;
  const Descriptor socket(os::open_socket(AF_UNIX, SOCK_STREAM, 0));
  EXPECT_EQ(::fcntl(bell.descriptor(), F_GETFD), FD_CLOEXEC);
  EXPECT_EQ(::fcntl(socket.get(), F_GETFD), FD_CLOEXEC);
}

TEST(SystemCalls, a_closed_peer_is_seen_behind_its_last_message) {
  std::array<int, 2> ends{};
  ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0);
  const Descriptor client(ends[0]);
  const Descriptor server(ends[1]);
  EXPECT_FALSE(has_poll_event(client.get(), os::peer_closed_events()));
  ASSERT_EQ(::write(server.get(), "bye", 3), 3);
  ASSERT_EQ(::shutdown(server.get(), SHUT_WR), 0);
  EXPECT_TRUE(has_poll_event(client.get(), os::peer_closed_events()));
}

TEST(SystemCalls, a_guarded_write_without_a_reader_fails_and_the_process_lives) {
  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe(ends.data()), 0);
  ::close(ends[0]);
  const Descriptor writer(ends[1]);
  const SigpipeGuard guard(writer.get());
  EXPECT_EQ(::write(writer.get(), "x", 1), -1);
  EXPECT_EQ(errno, EPIPE);
}

}  // namespace
}  // namespace postrider
