#include "features/events/event_search.hpp"

#include <algorithm>
#include <charconv>

#include "store/common/headers_codec.hpp"
#include "store/common/sql_names.hpp"
#include "values/type_pattern.hpp"

namespace postrider::inspect {
namespace {

// A query reads this many numbers. The span adapts, so that no query holds a snapshot for long.
constexpr std::int64_t min_span = 1000;
constexpr std::int64_t first_span = 50'000;
constexpr std::int64_t max_span = 400'000;
constexpr milliseconds fast_query{100};
constexpr milliseconds slow_query{1000};
constexpr std::size_t max_candidates = 500;
// `event_columns` in sql_words.hpp cuts headers to this many characters.
constexpr std::size_t header_prefix_size = 4096;

/// Returns the longest part of `text` that JSON encoders write without escapes.
std::string unescaped_part(std::string_view text) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
  std::string_view longest;
  while (!text.empty()) {
    const auto part = text.substr(0, text.find_first_not_of(plain));
    if (part.size() > longest.size()) longest = part;
    text.remove_prefix(std::min(text.size(), part.size() + 1));
  }
  return std::string(longest);
}

/// One of these is part of the stored headers if a header has the value.
struct ValuePatterns {
  std::string quoted;
  std::string after_colon;  // JSON numbers and booleans have no quotes.
  std::string after_space;
};

// Without its delimiters, a short value such as 42 would be found in most trace ids.
ValuePatterns value_patterns(const std::string& value) {
  const auto part = unescaped_part(value);
  if (part != value) return {part, part, part};
  return {'"' + value + '"', ':' + value, ' ' + value};
}

/// Returns 0, which is no event's number, unless `text` is a number.
std::int64_t seq_in(std::string_view text) {
  std::int64_t seq = 0;
  const auto* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, seq);
  return error == std::errc() && rest == end ? seq : 0;
}

Headers headers_in(std::string_view text) {
  auto decoded = store::decode_headers(text);
  return decoded ? std::move(decoded).value() : Headers();
}

DeliverySummary summary_of_rank(std::int64_t rank, bool routed, bool is_owed) {
  if (rank == 4) return DeliverySummary::held;
  if (rank == 3) return DeliverySummary::failed;
  if (!routed) return DeliverySummary::unrouted;
  if (rank == 2 || is_owed) return DeliverySummary::waiting;
  return rank == 1 ? DeliverySummary::discarded : DeliverySummary::done;
}

struct Candidate {
  EventSummary event;
  std::string id;
  std::optional<std::string> aggregate_type;
  std::string aggregate_id;
  std::int64_t rank = 0;
  bool is_owed = false;
  std::string header_prefix;
};

auto candidate_columns(Candidate& row) {
  auto& event = row.event;
  return std::tie(event.seq, row.id, row.aggregate_type, row.aggregate_id, event.aggregate_version,
                  event.type, event.content_type, event.payload_bytes, event.created_at,
                  event.available_at, event.routed_at, row.rank, row.is_owed, row.header_prefix);
}

FoundEvent event_in(const Candidate& row) {
  FoundEvent found{row.event,
                   summary_of_rank(row.rank, row.event.routed_at.has_value(), row.is_owed)};
  auto& event = found.summary;
  if (const auto id = Uuid::parse(row.id)) event.id = EventId(*id);
  if (row.aggregate_type) event.aggregate = Aggregate{*row.aggregate_type, row.aggregate_id};
  event.state = event.routed_at ? EventState::routed : EventState::unrouted;
  if (found.delivery == DeliverySummary::held) event.state = EventState::held;
  return found;
}

/// One search, from the highest seq downwards. The range (`floor_`, `high_`] is still to be read.
class EventScan {
 public:
  EventScan(Tables& tables, EventQuery query) : tables_(tables), query_(std::move(query)) {}

  Result<SearchResult> run(const std::function<void(int)>& on_progress) {
    POSTRIDER_TRY(narrow_to_id());
    result_.headers_hidden = query_.hide_headers && (query_.header || query_.text);
    if (query_.hide_headers && query_.header) return std::move(result_);
    const auto bounds =
        POSTRIDER_TRY(tables_.select<std::optional<std::int64_t>, std::int64_t>("events_bounds"));
    const auto [oldest, newest] = bounds.at(0);
    floor_ = std::max(query_.above, oldest.value_or(1) - 1);
    high_ = std::min(query_.up_to, newest);
    const auto begun = system_clock().steady();
    while (high_ > floor_) {
      POSTRIDER_TRY(read_slice());
      if (high_ <= floor_ && result_.events.size() <= query_.limit) break;
      result_.percent = static_cast<int>(100 * static_cast<double>(newest - high_) /
                                         static_cast<double>(newest - floor_));
      if (result_.events.size() >= query_.limit) {
        result_.events.resize(query_.limit);
        result_.next = result_.events.back().summary.seq;
        return std::move(result_);
      }
      if (query_.timeout && system_clock().steady() - begun >= *query_.timeout) {
        result_.next = Seq(high_ + 1);
        result_.timed_out = true;
        return std::move(result_);
      }
      if (on_progress) on_progress(result_.percent);
    }
    result_.percent = 100;
    return std::move(result_);
  }

 private:
  // A UUID in the free text may also be a header's value, so it only narrows if an event has it.
  Result<void> narrow_to_id() {
    const auto typed = Uuid::parse(query_.text.value_or(""));
    if (!query_.id && !typed) return {};
    const auto id = query_.id ? query_.id->value() : *typed;
    const auto seq =
        POSTRIDER_TRY(tables_.first<std::int64_t>("events_seq_of", {{":id", id.to_string()}}));
    if (!seq) {
      if (query_.id) query_.up_to = 0;
      return {};
    }
    query_.above = std::max(query_.above, *seq - 1);
    query_.up_to = std::min(query_.up_to, *seq);
    if (typed && *typed == id) query_.text.reset();
    return {};
  }

  Result<void> read_slice() {
    const auto low = std::max(floor_, high_ - span_);
    const bool inexact = query_.header || query_.text;
    const auto wanted = std::min(query_.limit - result_.events.size(), max_candidates - 1) + 1;
    const auto limit = inexact ? max_candidates : wanted;
    const auto begun = system_clock().steady();
    const auto rows = POSTRIDER_TRY(select_candidates(low, limit));
    const auto took = system_clock().steady() - begun;
    for (const auto& row : rows) {
      auto found = event_in(row);
      const auto fits = POSTRIDER_TRY(is_match(found.summary, row.header_prefix));
      if (fits) result_.events.push_back(std::move(found));
    }
    if (rows.size() == limit) {
      high_ = rows.back().event.seq.value() - 1;
      return {};
    }
    if (took < fast_query) span_ = std::min(span_ * 2, max_span);
    if (took > slow_query) span_ = std::max(span_ / 2, min_span);
    return skip_to(low);
  }

  Result<void> skip_to(std::int64_t high) {
    high_ = high;
    if (high_ <= floor_) return {};
    const auto newest =
        POSTRIDER_TRY(tables_.first<std::int64_t>("events_newest_up_to", {{":high", high}}));
    high_ = newest.value_or(floor_);
    return {};
  }

  Result<std::vector<Candidate>> select_candidates(std::int64_t low, std::size_t limit) {
    const auto header = query_.header.value_or(std::pair<std::string, std::string>());
    const auto free_text = query_.text.value_or("");
    const auto patterns = value_patterns(query_.header ? header.second : free_text);
    const char* name = query_.aggregate ? "events_search_aggregate" : "events_search";
    if (query_.state == EventState::held) name = "events_search_held";
    return tables_.select(
        name,
        event_filter(query_.type.value_or(""), query_.aggregate.value_or(Aggregate{}),
                     query_.written,
                     {{":low", low},
                      {":high", high_},
                      {":limit", static_cast<std::int64_t>(limit)},
                      {":state", std::string(query_.state ? to_string(*query_.state) : "")},
                      {":by_header", std::string(query_.header ? "yes" : "")},
                      {":hide_headers", std::string(query_.hide_headers ? "yes" : "")},
                      {":hide_jobs", std::string(query_.hide_jobs ? "yes" : "")},
                      {":name_part", unescaped_part(header.first)},
                      {":quoted", patterns.quoted},
                      {":after_colon", patterns.after_colon},
                      {":after_space", patterns.after_space},
                      {":text", free_text},
                      {":text_seq", seq_in(free_text)}}),
        candidate_columns);
  }

  Result<bool> is_match(const EventSummary& event, const std::string& header_prefix) {
    if ((query_.type && !type_matches(*query_.type, event.type)) ||
        (query_.aggregate && event.aggregate != query_.aggregate) ||
        (query_.state && event.state != *query_.state)) {
      return false;
    }
    if (!query_.header && !query_.text) return true;
    auto headers = headers_in(header_prefix);
    if (header_prefix.size() >= header_prefix_size) {
      auto whole = POSTRIDER_TRY(read_headers(tables_, event.seq));
      headers = std::move(whole.headers);
    }
    if (query_.header) {
      const auto found = headers.find(query_.header->first);
      if (found == headers.end() || found->second != query_.header->second) return false;
    }
    if (!query_.text) return true;
    const auto& text = *query_.text;
    return event.seq.value() == seq_in(text) || event.type == text ||
           (event.aggregate && event.aggregate->id == text) ||
           std::ranges::any_of(headers, [&](const auto& header) { return header.second == text; });
  }

  Tables& tables_;
  EventQuery query_;
  SearchResult result_;
  std::int64_t floor_ = 0;
  std::int64_t high_ = 0;
  std::int64_t span_ = first_span;
};

}  // namespace

std::string_view name_of(DeliverySummary summary) noexcept {
  switch (summary) {
    case DeliverySummary::unrouted:
      return "unrouted";
    case DeliverySummary::held:
      return "held";
    case DeliverySummary::failed:
      return "failed";
    case DeliverySummary::waiting:
      return "waiting";
    case DeliverySummary::discarded:
      return "discarded";
    case DeliverySummary::done:
      break;
  }
  return "done";
}

Result<SearchResult> search_events(Tables& tables, const EventQuery& query,
                                   const std::function<void(int)>& on_progress) {
  return EventScan(tables, query).run(on_progress);
}

Result<StoredHeaders> read_headers(Tables& tables, Seq seq) {
  const auto rows =
      POSTRIDER_TRY(tables.select<std::optional<std::string>, std::optional<Timestamp>>(
          "events_headers", {{":seq", seq.value()}}));
  if (rows.empty()) return StoredHeaders{};
  const auto& [headers, erased_at] = rows.front();
  return StoredHeaders{headers_in(headers.value_or("")), erased_at};
}

std::string search_index_sql(SqlDialect dialect, const SchemaNames& names) {
  if (dialect == SqlDialect::mariadb) {
    return "-- No index is needed: the key on the aggregate's version serves these searches.\n";
  }
  auto sql = store::substitute_names(statement_text(dialect, "events_index"), names);
  sql.erase(sql.find_last_not_of(";\n") + 1);
  return sql + ";\n";
}

}  // namespace postrider::inspect
