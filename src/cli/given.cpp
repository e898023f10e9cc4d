#include "cli/given.hpp"

#include <fmt/format.h>

#include "cli/table.hpp"
#include "config/duration.hpp"
#include "config/typed_text.hpp"

namespace postrider::cli {

Error bad_input(std::string message) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "cli", ""};
}

Result<Aggregate> aggregate_of(const std::string& given) {
  const auto slash = given.find('/');
  if (slash == std::string::npos)
    return bad_input("--aggregate has no slash. Write TYPE/ID, such as order/1.");
  return Aggregate{given.substr(0, slash), given.substr(slash + 1)};
}

Result<Uuid> id_of(const std::string& given, std::string_view of) {
  if (const auto id = Uuid::parse(config::trimmed(given))) return *id;
  return bad_input(fmt::format("'{}' is not a valid id of {}. Use the UUID that the list shows.",
                               harmless(given), of));
}

Result<milliseconds> duration_of(const std::string& given, std::string_view option) {
  if (const auto duration = config::parse_duration(given)) return *duration;
  return bad_input(
      fmt::format("{} is not a duration. Write it like {}.", option, config::duration_examples));
}

Result<milliseconds> older_than_of(const std::string& given) {
  if (config::lacks_unit(given)) return bad_input(config::missing_unit_text("--older-than", given));
  return duration_of(given, "--older-than");
}

}  // namespace postrider::cli
