#pragma once
/// \file
/// The pipes to one handler process, which is either a child or the parent of this process.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include <postrider/result.hpp>

#include "base/descriptor.hpp"
#include "runner/common/process.hpp"
#include "runner/stdio/stdio_runner.hpp"

namespace postrider::runner::stdio {

/// No call blocks, except `reap_child`. Thread safety: one thread, with which a child dies.
class HandlerLink {
 public:
  /// Errors: `config_invalid` if the program is missing; `unavailable` without resources.
  [[nodiscard]] static Result<HandlerLink> to_child(const StdioOptions& options,
                                                    OrphanGuard& guard);
  /// Takes over this process's standard input and output.
  [[nodiscard]] static HandlerLink to_parent();

  [[nodiscard]] bool is_child() const { return ends_.pid > 0; }
  [[nodiscard]] pid_t pid() const { return ends_.pid; }
  // For poll(2). Each is negative once it is of no more use.
  [[nodiscard]] int read_descriptor() const { return ends_.output.get(); }
  [[nodiscard]] int write_descriptor() const { return write_failed_ ? -1 : ends_.input.get(); }
  [[nodiscard]] int exit_descriptor() const { return ends_.exit.get(); }
  /// Whether the handler has closed one of its ends.
  [[nodiscard]] bool is_broken() const { return write_failed_ || !ends_.output; }

  /// Returns a part of `buffer`, which is empty if there is nothing to read now.
  [[nodiscard]] std::string_view read(std::span<char> buffer);
  /// Returns how many bytes the pipe has taken.
  [[nodiscard]] std::size_t write(std::string_view bytes);
  /// The bytes that were written and that the handler has not read, as far as the system tells.
  [[nodiscard]] std::size_t unread() const;
  /// Tells the handler that no more frames will come.
  void close_input() { ends_.input.reset(); }

  /// Kills the parent, provided that it is the process `pid` and not a wrapper around it.
  void kill_parent(std::int64_t pid) const;
  /// Kills the child with its process group. Requires: `is_child()`.
  void kill_child() const;
  /// Kills what is left of the child's process group, and waits for the child.
  [[nodiscard]] ExitStatus reap_child() const;
  /// The errno with which the program could not be executed. Requires: the child has ended.
  [[nodiscard]] std::optional<int> start_error() const;

 private:
  Child ends_;  // named from the handler's point of view; the parent has no `pid`
  bool write_failed_ = false;
};

}  // namespace postrider::runner::stdio
