#pragma once
/// \file
/// Command lines that people guess: those with one meaning work, and the others get a suggestion.

#include <set>
#include <string>
#include <vector>

namespace postrider::cli {

struct CommandTree;

/// Turns `help job`, `jobs` and `events list` into the commands that they mean. `words` starts with
/// the program's name. A guess never becomes a command that it does not name, except for a listing.
[[nodiscard]] std::vector<std::string> respell(std::vector<std::string> words,
                                               const CommandTree& tree);

/// Returns the one of `allowed` that other job queues call `word`, or else `word`.
[[nodiscard]] std::string own_term(const std::string& word, const std::set<std::string>& allowed);

/// After a failed parse, names the unknown command or option, and what may have been meant. Returns
/// an empty string if the mistake is another one.
[[nodiscard]] std::string describe_unknown_word(const CommandTree& tree);

}  // namespace postrider::cli
