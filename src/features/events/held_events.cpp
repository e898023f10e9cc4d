#include "features/events/held_events.hpp"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "cli/table.hpp"
#include "store/common/list_parameters.hpp"
#include "values/owed_deliveries.hpp"
#include "values/route_registry.hpp"

namespace postrider::cli {
namespace {

constexpr std::size_t max_counted_types = 1000;
constexpr std::size_t max_named_types = 10;

auto held_event_columns(HeldEvent& row) {
  return std::tie(row.seq, row.type, row.delivery_id);
}

}  // namespace

void HeldTypes::add(const std::string& type) {
  ++total_;
  if (counts_.size() < max_counted_types || counts_.contains(type)) ++counts_[type];
}

std::vector<std::pair<std::string, std::int64_t>> HeldTypes::by_count() const {
  std::vector<std::pair<std::string, std::int64_t>> all(counts_.begin(), counts_.end());
  std::ranges::stable_sort(all, std::greater(), [](const auto& each) { return each.second; });
  return all;
}

std::string HeldTypes::text() const {
  auto all = by_count();
  const bool is_cut = all.size() > max_named_types;
  if (is_cut) all.resize(max_named_types);
  std::string text;
  for (const auto& [type, count] : all)
    text += fmt::format("{}{} ({})", text.empty() ? "" : ", ", harmless(type), count);
  return is_cut ? text + " and others" : text;
}

Result<std::vector<HeldEvent>> read_held_events(Tables& tables, std::int64_t after_seq,
                                                std::int64_t limit) {
  SqlParameters page{{":after", after_seq}, {":limit", limit}};
  auto events = POSTRIDER_TRY(tables.select("held_events_read", page, held_event_columns));
  page.insert(page.end(), {{":route", std::string(held_place)},
                           {":rows", limit + 1},
                           {":first_seq", after_seq - after_seq % seqs_per_owed_row}});
  const auto owed = POSTRIDER_TRY(tables.select("held_events_owed", page, held_event_columns));
  events.insert(events.end(), owed.begin(), owed.end());
  std::ranges::sort(events, {}, &HeldEvent::seq);
  events.resize(std::min(events.size(), static_cast<std::size_t>(limit)));
  return events;
}

Result<void> discard_held_events(Tables& tables, const std::vector<HeldEvent>& events) {
  std::vector<std::string> ids;
  std::vector<std::int64_t> unrouted;
  for (const auto& event : events) {
    auto& id = ids.emplace_back(event.delivery_id);
    if (id.empty()) {
      id = owed_delivery_id(held_place, Seq(event.seq)).value().to_string();
      POSTRIDER_TRY(store_owed_delivery(tables, id, held_place, event.seq));
    } else {
      unrouted.push_back(event.seq);
    }
  }
  if (!unrouted.empty())
    POSTRIDER_TRY(tables.execute_queued("events_route_held", {store::seq_list(unrouted)}));
  return tables.execute_queued("deliveries_discard_held",
                               {store::id_list(ids), {":route", std::string(held_place)}});
}

Result<void> store_owed_delivery(Tables& tables, const std::string& id, const std::string& route,
                                 std::int64_t seq) {
  const auto offset = seq % seqs_per_owed_row;
  const SqlParameter name{":route", route};
  const SqlParameter row{":first_seq", seq - offset};
  const std::int64_t kept = INT64_MAX - (std::int64_t{1} << offset);
  POSTRIDER_TRY(tables.execute_queued("deliveries_store_owed", {{":id", id}, name, {":seq", seq}}));
  POSTRIDER_TRY(tables.execute_queued("owed_keep_bits", {name, row, {":kept", kept}}));
  return tables.execute_queued("owed_delete_if_empty", {name, row});
}

}  // namespace postrider::cli
