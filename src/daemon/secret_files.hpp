#pragma once

#include <optional>
#include <string>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "config/load.hpp"

namespace postrider::cli {

/// Finds the files with secrets that other users may read. `path` is that of the configuration.
[[nodiscard]] std::vector<Finding> diagnose_secret_files(const config::Loaded& loaded,
                                                         const std::optional<std::string>& path);

}  // namespace postrider::cli
