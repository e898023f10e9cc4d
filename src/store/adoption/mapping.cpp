#include "store/adoption/mapping.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.hpp"
#include "base/utf8.hpp"

namespace postrider::adoption {
namespace {

// A recorded mapping lists its fields in this order.
constexpr auto mapped_fields = std::to_array<std::string_view>(
    {"key", "id", "type", "payload", "aggregate_type", "aggregate_id", "headers", "content_type",
     "created_at", "available_at", "order", "sent", "unsent_value", "sent_value", "filter",
     "filter_value", "time_zone", "listener", "version"});

// The fields that add a header come after those.
constexpr std::string_view header_field_prefix = "header.";

bool allows_source(std::string_view field, ValueSource::Kind kind) {
  using enum ValueSource::Kind;
  if (kind == column) return true;
  if (field == "payload") return kind != first_entry;
  if (field == "headers") return kind == json_field || kind == constant;
  if (field == "id") return kind == json_field;
  return kind != large_object &&
         (field == "type" || field == "content_type" || field == "aggregate_type" ||
          field == "aggregate_id" || !header_name_in(field).empty());
}

Result<ValueSource> parse_source(const ColumnMapping& mapping, const std::string& text) {
  using enum ValueSource::Kind;
  if (text.size() > 2 && text.starts_with('\'') && text.ends_with('\''))
    return ValueSource{constant, "", text.substr(1, text.size() - 2)};
  const auto colon = text.find(':');
  if (colon == std::string::npos) return ValueSource{column, text, ""};
  const auto form = text.substr(0, colon);
  const auto rest = text.substr(colon + 1);
  if (form == "const" && !rest.empty()) return ValueSource{constant, "", rest};
  if (form == "first") return ValueSource{first_entry, rest, ""};
  if (form == "lob") return ValueSource{large_object, rest, ""};
  const bool plain = !rest.empty() && rest.find_first_of("\"\\") == std::string::npos;
  if (const auto dot = rest.find('.'); form == "json" && plain && dot < rest.size() - 1)
    return ValueSource{json_field, rest.substr(0, dot), rest.substr(dot + 1)};
  if (form == "header" && plain) {
    const auto headers = mapping.find("headers");
    if (headers != mapping.end() && headers->second.find(':') == std::string::npos)
      return ValueSource{json_field, headers->second, rest};
    return adoption_refused(
        fmt::format("{} needs a column of headers. Name it with --map headers=COLUMN.", text));
  }
  return adoption_refused(
      fmt::format("--map does not understand \"{}\". Write COLUMN, const:TEXT, header:NAME, "
                  "json:COLUMN.NAME, first:COLUMN or lob:COLUMN.",
                  clean_text(text, 200)));
}

}  // namespace

Result<ColumnMapping> parse_mapping(std::string_view text) {
  if (first_control(text) || first_invalid_utf8(text))
    return adoption_refused("--map has a control character or is not UTF-8. Correct it.");
  ColumnMapping mapping;
  for (const auto& pair : split_words(text, ',')) {
    const auto equals = pair.find('=');
    const auto field = split_words(std::string_view(pair).substr(0, equals), ',');
    if (equals == std::string::npos || field.empty() ||
        (std::ranges::find(mapped_fields, field.front()) == mapped_fields.end() &&
         header_name_in(field.front()).empty())) {
      return adoption_refused(fmt::format(
          "--map does not understand \"{}\". Write FIELD=COLUMN, with one of: {}, header.NAME.",
          clean_text(pair, 200), fmt::join(mapped_fields, ", ")));
    }
    const auto source = split_words(std::string_view(pair).substr(equals + 1), ',');
    mapping[field.front()] = source.empty() ? "" : source.front();
  }
  return mapping;
}

std::string mapping_text(const ColumnMapping& mapping) {
  std::vector<std::string> pairs;
  for (const auto field : mapped_fields) {
    if (const auto found = mapping.find(field); found != mapping.end())
      pairs.push_back(found->first + "=" + found->second);
  }
  for (const auto& [field, source] : mapping) {
    if (!header_name_in(field).empty()) pairs.push_back(fmt::format("{}={}", field, source));
  }
  return fmt::format("{}", fmt::join(pairs, ","));
}

bool is_setting(std::string_view field) {
  return header_name_in(field).empty() && (field.ends_with("_value") || field == "time_zone");
}

std::string_view header_name_in(std::string_view field) {
  return field.starts_with(header_field_prefix) ? field.substr(header_field_prefix.size()) : "";
}

bool maps_column(const ColumnMapping& mapping, std::string_view column) {
  return std::ranges::any_of(mapping, [&](const auto& pair) {
    return pair.second == column && header_name_in(pair.first).empty();
  });
}

Result<std::vector<ValueSource>> parse_sources(const ColumnMapping& mapping,
                                               std::string_view field) {
  const auto& text = mapping.find(field)->second;
  std::vector<ValueSource> sources;
  for (const auto& each : split_words(text, '|')) {
    auto source = parse_source(mapping, each);
    if (!source) return source.error();
    if (!allows_source(field, source->kind)) {
      return adoption_refused(fmt::format(
          "the field {0} cannot come from {1}. Name a column with --map {0}=COLUMN.", field, each));
    }
    sources.push_back(std::move(source).value());
  }
  const bool allows_several = allows_source(field, ValueSource::Kind::first_entry);
  if (sources.empty() || (sources.size() > 1 && !allows_several)) {
    return adoption_refused(
        fmt::format("the field {0} needs exactly one source. Write --map {0}=COLUMN.", field));
  }
  return sources;
}

std::optional<int> utc_offset_of(std::string_view zone) {
  if (zone == "UTC") return 0;
  if (zone.size() != 6 || (zone[0] != '+' && zone[0] != '-') || zone[3] != ':') return std::nullopt;
  const auto number = [&](std::size_t at) {
    const bool digits = zone.substr(at, 2).find_first_not_of("0123456789") == zone.npos;
    return digits ? (zone[at] - '0') * 10 + (zone[at + 1] - '0') : 99;
  };
  if (number(1) > 14 || number(4) > 59) return std::nullopt;
  return (zone[0] == '-' ? -60 : 60) * (number(1) * 60 + number(4));
}

std::vector<std::string> split_words(std::string_view text, char separator) {
  std::vector<std::string> words;
  while (!text.empty()) {
    auto word = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(text.size(), word.size() + 1));
    word.remove_prefix(std::min(word.size(), word.find_first_not_of(' ')));
    word = word.substr(0, word.find_last_not_of(' ') + 1);
    if (!word.empty()) words.emplace_back(word);
  }
  return words;
}

std::string simplified_name(std::string_view name) {
  auto simple = lower_case(name);
  std::erase(simple, '_');
  return simple;
}

Error adoption_refused(std::string message, ErrorCode code) {
  return {code, Disposition::reject, std::move(message), "adopt", ""};
}

bool is_refusal(const Error& error) {
  return error.origin == "adopt";
}

}  // namespace postrider::adoption
