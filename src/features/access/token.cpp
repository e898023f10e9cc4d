#include "admin/token.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "features/access/commands.hpp"

namespace postrider::cli {

CommandResult run_token(const Call<TokenOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  if (!admin::is_token_name(chosen.name)) {
    return Failure(ExitCode::usage,
                   "this name is not valid. Use 1 to 64 letters, digits or . _ @ -");
  }
  const auto token = POSTRIDER_TRY(admin::generate_token());
  admin::TokenEntry entry{{chosen.name, admin::parse_role(chosen.role).value()},
                          admin::hash_of_token(token),
                          std::nullopt};
  if (chosen.expires_in) {
    const auto lifetime = POSTRIDER_TRY(duration_of(*chosen.expires_in, "--expires-in"));
    entry.expires_at = system_clock().wall() + lifetime;
  }
  if (chosen.json) {
    console.print(printed({{"token", token}, {"entry", to_string(entry)}}));
    return ExitCode::ok;
  }
  console.print(
      fmt::format("The token, shown only now:\n\n  {}\n\n"
                  "Add its hash to the configuration, then reload or restart:\n\n"
                  "  [admin]\n  tokens = [\"{}\"]\n",
                  token, to_string(entry)));
  return ExitCode::ok;
}

}  // namespace postrider::cli
