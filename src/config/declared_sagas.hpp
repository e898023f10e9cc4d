#pragma once
/// \file
/// Sagas declared in a TOML file; docs/sagas/declared.md lists the keys.
///
/// The start event's payload is the saga's data. Every command carries all of the data, and a
/// successful reply is added to it as the member `<step>_reply`.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/saga/definition.hpp>

namespace postrider::config {

/// The file that a destination `sagas:FILE` names; nothing for other destinations.
[[nodiscard]] std::optional<std::string> sagas_file(std::string_view destination);

/// Errors: `config_invalid` with every fault, one a line, each with file and line.
[[nodiscard]] Result<std::vector<SagaDefinition>> load_sagas(const std::string& path);

}  // namespace postrider::config
