#include "features/status/sibling_stores.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "cli/store_list.hpp"
#include "config/store_url.hpp"
#include "store/adoption/statements.hpp"
#include "tables/other_tables.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

/// On PostgreSQL, `table` begins with its schema, which may be quoted.
bool is_events_table_of(const SchemaNames& names, std::string table) {
  std::erase(table, '"');
  const auto name = names.prefix + "outbox_events";
  if (!names.schema.empty()) return table == names.schema + "." + name;
  return table == name || table.ends_with("." + name);
}

using TableSet = std::optional<std::string>;  // Without a qualifier, it is the connection's own.

/// A set that is incomplete, or closed to this role, has none.
Result<bool> has_unserved_work(Tables& tables, const TableSet& set) {
  const auto answer = adoption::run_built(
      tables, "schema_unseen_work", statement_on_set(tables.dialect(), "schema_unseen_work", set),
      {}, {SqlType::integer, SqlType::integer});
  if (!answer) return is_table_unavailable(answer.error()) ? Result<bool>(false) : answer.error();
  const auto& row = answer->rows.at(0);
  return std::get<std::int64_t>(row.at(0)) + std::get<std::int64_t>(row.at(1)) > 0;
}

/// Different URLs can lead to one database, so only this name shows that a set is a known store.
std::string recorded_store_name(Tables& tables, const TableSet& set) {
  const auto answer = adoption::run_built(
      tables, "recorded_store_name",
      fmt::format("SELECT name FROM {0}outbox_store_names WHERE id = "
                  "(SELECT substr(name, 1, 36) FROM {0}postrider_schema WHERE number = 0)",
                  set.value_or("{schema}{prefix}")),
      {}, {SqlType::text});
  return answer && !answer->rows.empty() ? adoption::string_in(answer->rows[0].at(0)) : "";
}

}  // namespace

SiblingStores::SiblingStores(const Session& all) {
  if (!all.has_many_stores()) return;
  auto request = *all.loaded().for_each_store;
  request.destinations = false;  // The admin API never looks up the secrets of routes.
  const auto list = list_stores(all);
  is_complete_ = !list.failure;
  if (!all.loaded().shares_database) query_url_ = all.settings().stores.query_url;
  for (const auto& name : list.names) {
    const auto settings = config::load_store(request, name).settings;
    stores_[name] = {settings.store, settings.names};
  }
}

void SiblingStores::drop_findings(const config::Settings& own,
                                  std::vector<Finding>& findings) const {
  std::erase_if(findings, [&](const Finding& finding) {
    return finding.code == "work_in_other_tables" &&
           is_of_sibling(own.store_name, own.store, finding.subject);
  });
}

Result<std::vector<std::string>> SiblingStores::find_unserved(const Session& own) const {
  const auto first_on = [this](const std::string& url) {
    return std::ranges::find(stores_, url, [](const auto& store) { return store.second.url; });
  };
  const auto& settings = own.settings();
  const auto first = first_on(settings.store);
  std::vector<std::string> found;
  if (!is_complete_ || first == stores_.end() || first->first != settings.store_name) return found;
  POSTRIDER_TRY(add_unserved(settings.store, *own.backend().database(), own, found));
  if (first != stores_.begin() || query_url_.empty()) return found;
  const auto address =
      POSTRIDER_TRY(config::translate_store_url(query_url_, config::WrittenFor::application));
  if (first_on(address.url) != stores_.end()) return found;
  const auto backend = POSTRIDER_TRY(
      registry::open_backend(address.url, {}, {}, pool_of_process(address.url, settings.pool)));
  POSTRIDER_TRY(add_unserved(address.url, *backend.database(), own, found));
  return found;
}

bool SiblingStores::is_of_sibling(const std::string& own, const std::string& url,
                                  const std::string& table) const {
  return std::ranges::any_of(stores_, [&](const auto& store) {
    return store.first != own && store.second.url == url &&
           is_events_table_of(store.second.names, table);
  });
}

Result<void> SiblingStores::add_unserved(const std::string& url, Database& reader,
                                         const Session& own,
                                         std::vector<std::string>& found) const {
  Tables listing(reader, own.deadline());
  const auto others = POSTRIDER_TRY(adoption::run_built(
      listing, "schema_other_sets", statement_on_set(reader.dialect(), "schema_other_sets", {}), {},
      {SqlType::text}));
  const bool is_of_query = url != own.settings().store;
  std::vector<TableSet> sets(is_of_query ? 1 : 0);
  for (const auto& row : others.rows)
    sets.emplace_back(adoption::string_in(row.at(0)));
  for (const auto& set : sets) {
    const auto table = set.value_or("") + "outbox_events";
    if (is_of_sibling(own.settings().store_name, url, table)) continue;
    Tables tables(reader, own.deadline());
    const bool has_work = POSTRIDER_TRY(has_unserved_work(tables, set));
    if (has_work && !stores_.contains(recorded_store_name(tables, set)))
      found.push_back(is_of_query ? table + " at stores.query_url" : table);
  }
  return {};
}

}  // namespace postrider::cli
