#include "features/status/sibling_stores.hpp"

#include <algorithm>

#include "cli/store_list.hpp"

namespace postrider::cli {
namespace {

/// On PostgreSQL, `table` begins with its schema, which may be quoted.
bool is_events_table_of(const SchemaNames& names, std::string table) {
  std::erase(table, '"');
  const auto name = names.prefix + "outbox_events";
  if (!names.schema.empty()) return table == names.schema + "." + name;
  return table == name || table.ends_with("." + name);
}

}  // namespace

SiblingStores::SiblingStores(const Session& all) {
  if (!all.has_many_stores()) return;
  auto request = *all.loaded().for_each_store;
  request.destinations = false;  // The admin API never looks up the secrets of routes.
  for (const auto& name : list_stores(all).names) {
    const auto settings = config::load_store(request, name).settings;
    stores_[name] = {settings.store, settings.names};
  }
}

void SiblingStores::drop_findings(const config::Settings& own,
                                  std::vector<Finding>& findings) const {
  std::erase_if(findings, [&](const Finding& finding) {
    return finding.code == "work_in_other_tables" &&
           std::ranges::any_of(stores_, [&](const auto& store) {
             return store.first != own.store_name && store.second.url == own.store &&
                    is_events_table_of(store.second.names, finding.subject);
           });
  });
}

}  // namespace postrider::cli
