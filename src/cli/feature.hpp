#pragma once
/// \file
/// What a folder of src/features gives the program. The frame and the daemons know a feature only
/// through this declaration.

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include <postrider/table_reader.hpp>

namespace postrider::observe {
struct Sample;
}

namespace postrider::cli {

class Command;

struct Feature {
  std::string_view name;
  /// Adds the feature's commands below `program`.
  void (*declare_commands)(Command program) = nullptr;
  /// Adds the feature's figures to a daemon's periodic sample. It leaves out what it cannot read.
  void (*add_to_sample)(const std::shared_ptr<TableReader>& tables, Deadline deadline,
                        observe::Sample& sample) = nullptr;
};

/// Requires: it is called once, before the command line is parsed and any thread starts.
void install_features(std::vector<Feature> all);
[[nodiscard]] std::span<const Feature> features();

}  // namespace postrider::cli
