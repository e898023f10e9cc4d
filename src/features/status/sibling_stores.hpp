#pragma once
/// \file
/// Tells the tables of a configuration's other stores from tables that nothing reads.

#include <map>
#include <postrider/diagnosis.hpp>
#include <string>
#include <vector>

#include "cli/session.hpp"

namespace postrider::cli {

class SiblingStores {
 public:
  /// Knows no store unless `all` has many. Blocking: as `list_stores`.
  explicit SiblingStores(const Session& all);

  /// Removes the findings of `own` about work in another store, which has its own diagnosis.
  void drop_findings(const config::Settings& own, std::vector<Finding>& findings) const;

 private:
  struct Location {
    std::string url;
    SchemaNames names;
  };
  std::map<std::string, Location> stores_;
};

}  // namespace postrider::cli
