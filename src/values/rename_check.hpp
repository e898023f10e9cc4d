#pragma once

#include <cstdint>
#include <functional>
#include <optional>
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

/// Others write a saga's input, its signals and its replies, and may add members that the saga has
/// never known. Only more of them than at its first reading can come from a rename.
struct UnknownMembers {
  /// Makes this thread's `RenameCheck` count in `tally`, or with null judge each object alone.
  class Scope {
   public:
    explicit Scope(UnknownMembers* tally) : outer_(std::exchange(current, tally)) {}
    ~Scope() { current = outer_; }
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    UnknownMembers* const outer_;
  };

  static inline thread_local UnknownMembers* current = nullptr;

  std::optional<std::int64_t> allowed = {};  ///< It is not set at the first reading.
  bool only_answers = false;                 ///< Other values are the saga's own.
  std::int64_t count = 0;
  std::string problem = {};  ///< of the first object that also lacks members
};

/// Returns the name of a `type_info` as it stands in the source, such as "shop::CardDeclined".
[[nodiscard]] std::string readable_name(const char* name);

}  // namespace postrider
