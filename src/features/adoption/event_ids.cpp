#include "features/adoption/event_ids.hpp"

#include <variant>

#include <fmt/format.h>

#include "base/try.hpp"
#include "store/adoption/statements.hpp"
#include "store/common/headers_codec.hpp"

namespace postrider::adoption {
namespace {

/// A row of adoption_stored_event.
class StoredEvent {
 public:
  explicit StoredEvent(const SqlRow& row) : row_(row) {}

  /// An erased payload cannot be compared, and is taken to be the same.
  [[nodiscard]] bool has_content_of(const NewEvent& event) const {
    const auto aggregate = event.aggregate.value_or(Aggregate());
    const auto* payload = std::get_if<std::string>(&row_[3]);
    if (payload == nullptr) payload = std::get_if<std::string>(&row_[4]);
    return string_in(row_[0]) == event.type && string_in(row_[1]) == aggregate.type &&
           string_in(row_[2]) == aggregate.id && (payload == nullptr || *payload == event.payload);
  }

  [[nodiscard]] bool has_headers_of(const NewEvent& event) const {
    const auto text = string_in(row_[5]);
    const auto headers = store::decode_headers(text.empty() ? "{}" : text);
    return headers && *headers == event.headers;
  }

  [[nodiscard]] std::string progress() const { return string_in(row_[6]); }

 private:
  const SqlRow& row_;
};

}  // namespace

Result<void> EventIds::read(std::span<const RowEvent> rows) {
  std::vector<EventId> ids;
  ids.reserve(rows.size());
  for (const auto& row : rows)
    ids.push_back(row.event.id.value_or(EventId()));
  return look_up(ids);
}

Result<void> EventIds::look_up(const std::vector<EventId>& ids) {
  std::vector<SqlValue> values;
  values.reserve(ids.size());
  for (const auto& id : ids)
    values.emplace_back(id.value().to_string());
  const auto found = POSTRIDER_TRY(
      run_built(session_, "adopted_ids",
                fmt::format("SELECT {}, seq FROM {{schema}}{{prefix}}outbox_events WHERE id IN {}",
                            table_.dialect() == SqlDialect::postgres ? "CAST(id AS text)" : "id",
                            list_placeholders(table_.dialect(), "uuid")),
                list_parameters(values), {SqlType::text, SqlType::integer}));
  for (const auto& row : found.rows)
    stored_seqs_[string_in(row[0])] = std::get<std::int64_t>(row[1]);
  return {};
}

// Then a new row can equal an earlier one in everything from which its id is derived.
bool EventIds::may_reuse_keys() const {
  return method_ == AdoptionMethod::delete_rows ||
         (table_.dialect() == SqlDialect::sqlite && table_.column("key")->counter &&
          !table_.has("created_at"));
}

Result<IdRuling> EventIds::settle(RowEvent& row) {
  auto ruling = POSTRIDER_TRY(claim(row.event, row.has_own_id || !may_reuse_keys()));
  if (ruling != IdRuling::changed) return ruling;
  if (row.has_own_id) {
    // With a derived id, the row can still be sent again under the same one.
    const auto derived = derived_id(table_, row);
    row.event.id = derived;
    POSTRIDER_TRY(look_up({derived}));
    ruling = POSTRIDER_TRY(claim(row.event, !may_reuse_keys()));
    if (ruling == IdRuling::on_its_way || ruling == IdRuling::halted) return ruling;
  }
  if (ruling == IdRuling::changed) row.event.id = EventId(generator_.next());
  return IdRuling::changed;
}

Result<IdRuling> EventIds::claim(const NewEvent& event, bool id_names_one_row) {
  const auto id = event.id.value_or(EventId()).value().to_string();
  if (claimed_.contains(id)) return IdRuling::changed;
  auto ruling = IdRuling::unused;
  if (const auto seq = stored_seqs_.find(id); seq != stored_seqs_.end()) {
    if (!id_names_one_row) return IdRuling::changed;
    const std::vector<SqlParameter> by_seq{{":seq", seq->second}};
    const auto found = POSTRIDER_TRY(
        run_named(session_, "adoption_stored_event", by_seq, std::vector(7, SqlType::text)));
    if (!found.rows.empty()) {  // Otherwise a purge has just deleted it.
      const StoredEvent stored(found.rows.front());
      if (!stored.has_content_of(event)) return IdRuling::changed;
      if (stored.progress() == "halted") return IdRuling::halted;
      if (stored.progress() == "open")
        return stored.has_headers_of(event) ? IdRuling::on_its_way : IdRuling::changed;
      for (const auto* statement : {"adoption_delete_deliveries", "adoption_delete_event"})
        POSTRIDER_TRY(run_named(session_, statement, by_seq));
    }
    ruling = IdRuling::resent;
  }
  claimed_.insert(id);
  return ruling;
}

}  // namespace postrider::adoption
