#pragma once
/// \file
/// What a folder of src/features gives the program. The frame and the daemons know a feature only
/// through this declaration.

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "tables/tables.hpp"

namespace postrider::observe {
struct Backlog;
struct Sample;
}  // namespace postrider::observe
namespace postrider::config {
struct Settings;
}
namespace postrider::registry {
struct Backend;
}

namespace postrider::cli {

class Command;
struct BacklogSource;  // features/common/backlog_source.hpp

/// What a daemon's sampler lends to a feature.
struct SampleSource {
  const config::Settings& settings;
  const registry::Backend& backend;
  const std::shared_ptr<Database>& tables;
  Deadline deadline;
};

struct Feature {
  std::string_view name;
  /// Adds the feature's commands below `program`.
  void (*declare_commands)(Command program) = nullptr;
  /// Adds the feature's figures to a daemon's periodic sample. It leaves out what it cannot read.
  void (*add_to_sample)(const SampleSource& source, observe::Sample& sample) = nullptr;
  /// Reads from the database what waits, since when, and what has failed. Every feature that works
  /// in the background has this, so that `status`, `check`, `doctor` and the metrics see it.
  Result<std::vector<observe::Backlog>> (*read_backlogs)(BacklogSource& source) = nullptr;
};

/// Requires: it is called once, before the command line is parsed and any thread starts.
void install_features(std::vector<Feature> all);
[[nodiscard]] std::span<const Feature> features();

}  // namespace postrider::cli
