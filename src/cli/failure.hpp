#pragma once
/// \file
/// How a command fails. It returns the failure, and its caller gives that to `Console::report`.
/// `POSTRIDER_TRY` passes on both an `Error` and a `Failure`.

#include <concepts>
#include <expected>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <postrider/result.hpp>

#include "base/try.hpp"
#include "cli/exit_code.hpp"

namespace postrider::cli {

/// The exit code of a command that has failed, and the messages that have not been printed yet.
struct Failure {
  /// It is printed as "postrider: SUBJECT: MESSAGE".
  struct Complaint {
    std::string subject;  ///< If it is empty, the command's name is printed.
    std::string message;  ///< It ends with what to do.
  };

  explicit Failure(const Error& error);
  Failure(ExitCode exit_code, std::string_view message, std::string_view subject = {})
      : code(exit_code), complaints{{std::string(subject), std::string(message)}} {}
  Failure(ExitCode exit_code, std::vector<Complaint> all)
      : code(exit_code), complaints(std::move(all)) {}

  ExitCode code;
  std::vector<Complaint> complaints;
  bool is_forbidden = false;  ///< The caller's role in the API has refused it, not the database.
};

/// A `Result` whose error is a `Failure`. The constructors are implicit, as those of `Result` are.
template <class T>
class [[nodiscard]] CliResult : public std::expected<T, Failure> {
  using Base = std::expected<T, Failure>;

 public:
  // NOLINTBEGIN(google-explicit-constructor)
  CliResult() = default;
  template <std::same_as<T> Value>
  CliResult(Value value) : Base(std::move(value)) {}
  CliResult(Failure failure) : Base(std::unexpect, std::move(failure)) {}
  CliResult(const Error& error) : Base(std::unexpect, error) {}
  CliResult(Result<T> result) : Base(converted(std::move(result))) {}
  // NOLINTEND(google-explicit-constructor)

 private:
  static Base converted(Result<T>&& result) {
    if (!result) return Base(std::unexpect, result.error());
    if constexpr (std::is_void_v<T>) {
      return Base();
    } else {
      return Base(std::move(result).value());
    }
  }
};

/// An exit code that needs no message, such as that of an exceeded limit, is a value.
using CommandResult = CliResult<ExitCode>;

/// Reports a failure under `subject` instead of the command's name, unless it has a subject.
template <class T, template <class> class AnyResult>
CliResult<T> about(std::string_view subject, AnyResult<T> given) {
  CliResult<T> result(std::move(given));
  if (result) return result;
  for (auto& complaint : result.error().complaints) {
    if (complaint.subject.empty()) complaint.subject = subject;
  }
  return result;
}

}  // namespace postrider::cli

namespace postrider {

/// For `POSTRIDER_TRY`.
template <class T>
T take_value(cli::CliResult<T>& result) {
  if constexpr (!std::is_void_v<T>) return *std::move(result);
}

}  // namespace postrider
