#pragma once

#include <functional>
#include <string>
#include <utility>

namespace postrider {

/// Says where this thread's `RenameCheck` warns. The default is standard error.
struct RenameWarnings {
  /// It returns false if it has no log to write to.
  using Writer = std::function<bool(const std::string& detail)>;
  static constexpr const char* kind = "payload_members_differ";

  /// Ownership: borrows `given`, which may be empty.
  explicit RenameWarnings(const Writer& given) : outer_(std::exchange(writer, &given)) {}
  ~RenameWarnings() { writer = outer_; }
  RenameWarnings(const RenameWarnings&) = delete;
  RenameWarnings& operator=(const RenameWarnings&) = delete;

  static inline thread_local const Writer* writer = nullptr;

 private:
  const Writer* const outer_;
};

/// Returns the name of a `type_info` as it stands in the source, such as "shop::CardDeclined".
[[nodiscard]] std::string readable_name(const char* name);

}  // namespace postrider
