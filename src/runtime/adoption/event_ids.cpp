#include "runtime/adoption/event_ids.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <variant>

#include <fmt/format.h>

#include "base/try.hpp"
#include "store/adoption/statements.hpp"
#include "store/common/headers_codec.hpp"
#include "tables/tables.hpp"

namespace postrider::adoption {
namespace {

/// If a batch would have to be compared with more later events, its rows are not taken for repeats.
constexpr std::size_t max_later_events = 5000;
constexpr std::int64_t max_read_ahead_bytes = std::int64_t{8} << 20U;

/// A row of adoption_stored_event.
class StoredEvent {
 public:
  explicit StoredEvent(const SqlRow& row) : row_(row) {}

  /// An erased payload cannot be compared, so only an id that is derived from it proves it equal.
  [[nodiscard]] bool has_content_of(const RowEvent& row) const {
    const auto& event = row.event;
    const auto aggregate = event.aggregate.value_or(Aggregate());
    const auto* payload = find_payload();
    return string_in(row_[0]) == event.type && string_in(row_[1]) == aggregate.type &&
           string_in(row_[2]) == aggregate.id &&
           (payload == nullptr ? !row.has_own_id : *payload == event.payload);
  }

  [[nodiscard]] bool has_headers_of(const NewEvent& event) const {
    const auto text = string_in(row_[5]);
    const auto headers = store::decode_headers(text.empty() ? "{}" : text);
    return headers && *headers == event.headers;
  }

  /// Returns null if it is erased.
  [[nodiscard]] const std::string* find_payload() const {
    const auto* text = std::get_if<std::string>(&row_[3]);
    return text != nullptr ? text : std::get_if<std::string>(&row_[4]);
  }

  [[nodiscard]] std::string type() const { return string_in(row_[0]); }
  [[nodiscard]] std::string progress() const { return string_in(row_[6]); }

 private:
  const SqlRow& row_;
};

SqlCall stored_event_call(const Tables& tables, std::int64_t seq, std::int64_t max_bytes) {
  return tables.call("adoption_stored_event", {{":seq", seq}, {":max_bytes", max_bytes}},
                     std::vector(7, SqlType::text));
}

/// The first event that cannot have the row's id gets this one. So it shows whether the row has
/// been sent with other content since. A row with a UUID is the same row if its time has changed.
EventId id_without_content(const AdoptedTable& table, const RowEvent& row) {
  const auto id = row.event.id.value_or(EventId()).value().to_string();
  return derived_id(table, {{}, row.key, row.has_own_id ? id : row.created_at});
}

}  // namespace

Result<void> EventIds::read(std::span<const RowEvent> rows) {
  std::vector<EventId> ids;
  ids.reserve(rows.size());
  for (const auto& row : rows)
    ids.push_back(row.event.id.value_or(EventId()));
  POSTRIDER_TRY(look_up(ids));
  std::set<EventId> seen;
  std::vector<EventId> second_ids;
  std::vector<std::int64_t> seqs;
  for (const auto& row : rows) {
    const auto id = row.event.id.value_or(EventId());
    const auto stored = stored_seqs_.find(id.value().to_string());
    const bool is_stored = stored != stored_seqs_.end();
    if (!is_stored && seen.insert(id).second) continue;
    if (!row.has_own_id && may_reuse_rows()) continue;
    second_ids.push_back(id_without_content(table_, row));
    if (!is_stored) continue;
    seqs.push_back(stored->second);
    if (!row.has_own_id && row.event.aggregate)
      repeated_aggregates_.emplace_back(row.event.aggregate->id);
  }
  if (!second_ids.empty()) POSTRIDER_TRY(look_up(second_ids));
  POSTRIDER_TRY(read_owed(seqs));
  return read_ahead(seqs);
}

Result<void> EventIds::read_owed(const std::vector<std::int64_t>& seqs) {
  auto& tables = tables_;
  if (seqs.empty()) return {};
  std::vector<SqlParameters> events;
  for (const auto seq : seqs)
    events.push_back({{":seq", seq}});
  const auto answers = POSTRIDER_TRY(tables.run_each("event_if_owed", events, {SqlType::integer}));
  for (std::size_t i = 0; i < seqs.size(); ++i) {
    if (!answers[i].rows.empty()) owed_seqs_.insert(seqs[i]);
  }
  return {};
}

Result<void> EventIds::read_ahead(const std::vector<std::int64_t>& seqs) {
  std::vector<SqlCall> calls;
  calls.reserve(seqs.size());
  for (const auto seq : seqs)
    calls.push_back(stored_event_call(tables_, seq, max_read_ahead_bytes / std::ssize(seqs)));
  auto answers = POSTRIDER_TRY(tables_.run_all(calls));
  for (std::size_t i = 0; i < seqs.size(); ++i) {
    if (!answers[i].rows.empty()) stored_events_.emplace(seqs[i], std::move(answers[i]));
  }
  return {};
}

Result<SqlAnswer> EventIds::read_stored_event(std::int64_t seq) {
  if (const auto known = stored_events_.find(seq); known != stored_events_.end())
    return known->second;
  return tables_.run(stored_event_call(tables_, seq, INT64_MAX));
}

// No index has the events of an aggregate, so this reads all later events, once for the batch.
Result<void> EventIds::read_later_events() {
  std::int64_t first = INT64_MAX;
  for (const auto& pair : stored_seqs_)
    first = std::min(first, pair.second);
  auto parameters = list_parameters(repeated_aggregates_);
  parameters.push_back({":seq", first});
  auto found = POSTRIDER_TRY(run_built(
      tables_, "adopted_later",
      fmt::format(
          "SELECT seq, CAST(id AS CHAR(36)), aggregate_id FROM {{schema}}{{prefix}}outbox_events "
          "WHERE aggregate_id IN {} AND seq > :seq LIMIT {}",
          list_placeholders(table_.dialect(), "text"), max_later_events),
      parameters, {SqlType::integer, SqlType::text, SqlType::text}));
  const auto& rows = later_events_.emplace(std::move(found)).rows;
  if (rows.size() == max_later_events) return {};
  std::vector<std::int64_t> seqs;
  for (const auto& later : rows) {
    const auto seq = std::get<std::int64_t>(later[0]);
    if (!stored_events_.contains(seq)) seqs.push_back(seq);
  }
  return read_ahead(seqs);
}

// A derived id proves which row an event was made from. Without an aggregate there is no order, and
// so no last content at which consumers should end.
Result<bool> EventIds::has_later_event(const RowEvent& row, std::int64_t seq) {
  if (row.has_own_id || !row.event.aggregate) return false;
  const auto& aggregate = row.event.aggregate->id;
  if (!later_events_) POSTRIDER_TRY(read_later_events());
  if (!later_events_ || later_events_->rows.size() == max_later_events) return true;
  RowEvent other{{}, row.key, row.created_at};
  for (const auto& later : later_events_->rows) {
    if (std::get<std::int64_t>(later[0]) <= seq || string_in(later[2]) != aggregate) continue;
    if (++compared_events_ > max_later_events) return true;
    const auto found = POSTRIDER_TRY(read_stored_event(std::get<std::int64_t>(later[0])));
    if (found.rows.empty()) continue;
    const StoredEvent stored(found.rows.front());
    if (stored.find_payload() == nullptr) return true;
    other.event.type = stored.type();
    other.event.payload = *stored.find_payload();
    if (derived_id(table_, other).value().to_string() == string_in(later[1])) return true;
  }
  return false;
}

Result<void> EventIds::look_up(const std::vector<EventId>& ids) {
  std::vector<SqlValue> values;
  values.reserve(ids.size());
  for (const auto& id : ids)
    values.emplace_back(id.value().to_string());
  const auto found = POSTRIDER_TRY(
      run_built(tables_, "adopted_ids",
                fmt::format("SELECT {}, seq FROM {{schema}}{{prefix}}outbox_events WHERE id IN {}",
                            table_.dialect() == SqlDialect::postgres ? "CAST(id AS text)" : "id",
                            list_placeholders(table_.dialect(), "uuid")),
                list_parameters(values), {SqlType::text, SqlType::integer}));
  for (const auto& row : found.rows)
    stored_seqs_[string_in(row[0])] = std::get<std::int64_t>(row[1]);
  return {};
}

// Then a new event can equal an earlier one in everything from which its id is derived.
bool EventIds::may_reuse_rows() const {
  if (method_ == AdoptionMethod::delete_rows) return true;
  return table_.dialect() == SqlDialect::sqlite && table_.column("key")->counter &&
         !table_.has("created_at") && !table_.has("version");
}

bool EventIds::is_taken(const EventId& id) const {
  const auto text = id.value().to_string();
  return stored_seqs_.contains(text) || claimed_.contains(text);
}

Result<IdRuling> EventIds::settle(RowEvent& row) {
  std::optional<EventId> second_id;
  bool may_be_repeat = !may_reuse_rows();
  if ((row.has_own_id || may_be_repeat) && is_taken(row.event.id.value_or(EventId()))) {
    const auto without_content = id_without_content(table_, row);
    may_be_repeat = !is_taken(without_content);
    if (may_be_repeat) second_id = without_content;
  }
  const auto ruling = POSTRIDER_TRY(claim(row, may_be_repeat));
  if (ruling == IdRuling::changed)
    row.event.id = second_id ? *second_id : EventId(generator_.next());
  return ruling;
}

Result<IdRuling> EventIds::claim(const RowEvent& row, bool may_be_repeat) {
  const auto& event = row.event;
  const auto id = event.id.value_or(EventId()).value().to_string();
  if (claimed_.contains(id)) return IdRuling::changed;
  auto ruling = IdRuling::unused;
  if (const auto seq = stored_seqs_.find(id); seq != stored_seqs_.end()) {
    if (!may_be_repeat) return IdRuling::changed;
    const auto found = POSTRIDER_TRY(read_stored_event(seq->second));
    if (!found.rows.empty()) {  // Otherwise a purge has just deleted it.
      const StoredEvent stored(found.rows.front());
      if (!stored.has_content_of(row)) return IdRuling::changed;
      const bool is_outdated = POSTRIDER_TRY(has_later_event(row, seq->second));
      if (is_outdated) return IdRuling::changed;
      if (stored.progress() == "halted") return IdRuling::halted;
      if (stored.progress() == "open" || owed_seqs_.contains(seq->second)) {
        // With neither, nothing shows whether the row has been sent with other content since.
        const bool is_same = (row.has_own_id || event.aggregate) && stored.has_headers_of(event);
        return is_same ? IdRuling::on_its_way : IdRuling::changed;
      }
      for (const auto* statement : {"adoption_delete_deliveries", "adoption_delete_event"})
        POSTRIDER_TRY(tables_.execute_queued(statement, {{":seq", seq->second}}));
      stored_events_[seq->second] = {};
    }
    ruling = IdRuling::resent;
  }
  claimed_.insert(id);
  return ruling;
}

}  // namespace postrider::adoption
