#include "runtime/stores/store_list.hpp"

#include <utility>

#include <fmt/format.h>

#include "config/secret_files.hpp"
#include "config/store_url.hpp"
#include "config/stores.hpp"

namespace postrider::runtime {
namespace {

/// A store's advice, which is its last sentence, assumes that the statement is one of ours.
Error with_advice_on_query(Error error) {
  if (error.disposition == Disposition::retry) return error;
  return config_error(error.message.substr(0, error.message.rfind(". ")) +
                      ". Check that stores.query selects one column, and that the user of "
                      "stores.query_url may run it.");
}

Result<SqlAnswer> run_stores_query(const Session& all, const PoolSource& pools) {
  const auto settings = POSTRIDER_TRY(config::reread(all.settings(), "stores"));
  const auto address = POSTRIDER_TRY(
      config::translate_store_url(settings.stores.query_url, config::WrittenFor::application));
  const auto backend =
      POSTRIDER_TRY(registry::open_backend(address.url, {}, {}, pools(address.url, settings.pool)));
  const auto reader = backend.database();
  const auto& query = settings.stores.query;
  const auto text = fmt::format(
      "WITH found_stores (name) AS (\n{}\n) "
      "SELECT DISTINCT CAST(name AS {}) FROM found_stores LIMIT {}",
      query.substr(0, query.find_last_not_of("; \t\r\n") + 1),
      reader->dialect() == SqlDialect::mariadb ? "char" : "text", config::max_stores + 1);
  auto answer = reader->select({"stores.query", text, {}, {SqlType::text}}, all.deadline());
  if (!answer) return with_advice_on_query(answer.error());
  if (answer->rows.size() <= config::max_stores) return answer;
  return config_error(
      fmt::format("stores.query finds more than {} stores. Divide them among several relays.",
                  config::max_stores));
}

}  // namespace

StoreList list_stores(const Session& all, const PoolSource& pools) {
  const auto listed = config::listed_stores(all.settings().stores);
  StoreList list{{listed.begin(), listed.end()}, {}, {}};
  if (all.settings().stores.query.empty()) return list;
  const auto answer = run_stores_query(all, pools);
  if (!answer) {
    list.failure = answer.error();
    return list;
  }
  bool has_found = false;
  for (const auto& row : answer->rows) {
    const auto* const name = std::get_if<std::string>(&row.front());
    if (name == nullptr) continue;
    has_found = true;
    if (auto fault = config::store_name_fault(*name)) {
      list.skipped.push_back(*std::move(fault));
    } else {
      list.names.insert(*name);
    }
  }
  if (!has_found && !all.settings().stores.allow_empty) {
    list.emptiness =
        "The query finds no store. Check that its user can see the rows, also under row-level "
        "security. If there are no stores yet, set stores.allow_empty = true.";
  }
  return list;
}

}  // namespace postrider::runtime
