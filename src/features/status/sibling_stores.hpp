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

  /// Returns the tables of events of those sets outside [stores] in which work waits unserved. The
  /// first store of each database answers for it, and the very first also for that of the query.
  [[nodiscard]] Result<std::vector<std::string>> find_unserved(const Session& own) const;

 private:
  [[nodiscard]] bool is_of_sibling(const std::string& own, const std::string& url,
                                   const std::string& table) const;
  [[nodiscard]] Result<void> add_unserved(const std::string& url, Database& reader,
                                          const Session& own,
                                          std::vector<std::string>& found) const;

  struct Location {
    std::string url;
    SchemaNames names;
  };
  std::map<std::string, Location> stores_;
  std::string query_url_;  ///< It is empty unless the stores have several databases.
  bool is_complete_ = false;
};

}  // namespace postrider::cli
