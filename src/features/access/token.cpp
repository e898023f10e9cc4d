#include "admin/token.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "features/access/commands.hpp"

namespace postrider::cli {

ExitCode run_token(const Call<TokenOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  if (!admin::is_token_name(chosen.name)) {
    console.complain("token", "this name is not valid. Use 1 to 64 letters, digits or . _ @ -");
    return ExitCode::usage;
  }
  const auto token = admin::generate_token();
  if (!token) return console.fail("token", token.error());
  admin::TokenEntry entry{{chosen.name, admin::parse_role(chosen.role).value()},
                          admin::hash_of_token(*token),
                          std::nullopt};
  if (chosen.expires_in) {
    const auto lifetime = duration_of(*chosen.expires_in, "--expires-in");
    if (!lifetime) return console.fail("token", lifetime.error());
    entry.expires_at = system_clock().wall() + *lifetime;
  }
  if (chosen.json) {
    console.print(printed({{"token", *token}, {"entry", to_string(entry)}}));
    return ExitCode::ok;
  }
  console.print(
      fmt::format("The token, shown only now:\n\n  {}\n\n"
                  "Add its hash to the configuration, then reload or restart:\n\n"
                  "  [admin]\n  tokens = [\"{}\"]\n",
                  *token, to_string(entry)));
  return ExitCode::ok;
}

}  // namespace postrider::cli
