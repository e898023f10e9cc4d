#include "config/declared_sagas.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <toml++/toml.h>

#include "config/duration.hpp"
#include "config/suggestion.hpp"
#include "config/toml_file.hpp"

namespace postrider::config {
namespace {

struct Faults {
  std::string path;
  std::vector<std::string> lines = {};

  void add(const toml::source_region& where, std::string_view fault) {
    const auto line = where.begin.line;
    lines.push_back(line == 0 ? fmt::format("{}: {}", path, fault)
                              : fmt::format("{}:{}: {}", path, line, fault));
  }
};

std::optional<milliseconds> duration_in(const toml::node& node) {
  if (const auto* seconds = node.as_integer())
    return parse_duration(std::to_string(seconds->get()));
  return parse_duration(node.value_or(std::string_view()));
}

std::optional<std::vector<milliseconds>> durations_of(const toml::node& node) {
  if (!node.is_array()) return std::nullopt;
  std::vector<milliseconds> durations;
  for (const auto& element : *node.as_array()) {
    const auto duration = duration_in(element);
    if (!duration) return std::nullopt;
    durations.push_back(*duration);
  }
  return durations;
}

/// Reads the keys of one table. An absent key leaves its target as it is.
class TableReader {
 public:
  TableReader(const toml::table& table, Faults& faults) : table_(table), faults_(faults) {}

  void read(const char* key, std::string& target) {
    take(key, target, "a string", exact<std::string>);
  }
  void read(const char* key, bool& target) { take(key, target, "true or false", exact<bool>); }
  void read(const char* key, std::int64_t& target) {
    take(key, target, "a whole number", exact<std::int64_t>);
  }
  void read(const char* key, milliseconds& target) {
    take(key, target, "a duration such as \"30s\"", duration_in);
  }
  void read(const char* key, std::vector<milliseconds>& target) {
    take(key, target, R"(a list of durations such as ["5s", "2m"])", durations_of);
  }

  template <class Enum>
  void read(const char* key, Enum& target, std::initializer_list<Enum> choices) {
    std::vector<std::string_view> words;
    for (const auto choice : choices)
      words.push_back(to_string(choice));
    take(key, target, fmt::format("one of {}", fmt::join(words, ", ")),
         [&](const toml::node& node) -> std::optional<Enum> {
           for (const auto choice : choices) {
             if (to_string(choice) == node.value_or(std::string_view())) return choice;
           }
           return std::nullopt;
         });
  }

  std::vector<TableReader> tables(const char* key, std::string_view heading) {
    known_.emplace_back(key);
    std::vector<TableReader> readers;
    if (table_[key].is_array_of_tables()) {
      for (const auto& element : *table_[key].as_array())
        readers.emplace_back(*element.as_table(), faults_);
    } else {
      complain(fmt::format("there are no {}. Add a {} table.", key, heading));
    }
    return readers;
  }

  void complain(std::string_view fault) { faults_.add(table_.source(), fault); }

  void reject_other_keys() {
    for (const auto& [key, node] : table_) {
      if (std::ranges::count(known_, key.str()) > 0) continue;
      const auto meant = nearest(key.str(), known_);
      faults_.add(key.source(),
                  fmt::format("unknown key '{}'. {}", key.str(),
                              meant ? fmt::format("Did you mean '{}'?", *meant)
                                    : fmt::format("Use {}.", fmt::join(known_, ", "))));
    }
  }

 private:
  template <class T>
  static std::optional<T> exact(const toml::node& node) {
    return node.value_exact<T>();
  }

  template <class T, class Parse>
  void take(const char* key, T& target, std::string_view expected, Parse parse) {
    known_.emplace_back(key);
    const auto* const node = table_.get(key);
    if (node == nullptr) return;
    if (auto value = parse(*node)) {
      target = *std::move(value);
    } else {
      faults_.add(node->source(), fmt::format("'{}' must be {}.", key, expected));
    }
  }

  const toml::table& table_;
  Faults& faults_;
  std::vector<std::string> known_;
};

/// Null when `object` has no such member of that type.
template <class T>
const T* member_of(const FieldValue& object, const std::string& name) {
  const auto* const members = std::get_if<FieldMembers>(&object.content);
  if (members == nullptr) return nullptr;
  const auto found = std::ranges::find(*members, name, &FieldMember::name);
  return found == members->end() ? nullptr : std::get_if<T>(&found->value.content);
}

SagaKeyOf key_from(const std::string& name) {
  return [name](const FieldValue& payload) -> Result<std::string> {
    if (const auto* text = member_of<std::string>(payload, name)) return *text;
    if (const auto* number = member_of<std::int64_t>(payload, name)) return std::to_string(*number);
    if (const auto* number = member_of<std::uint64_t>(payload, name))
      return std::to_string(*number);
    // An integer beyond 64 bits.
    if (const auto* number = member_of<FieldNumber>(payload, name);
        number != nullptr && !number->digits.empty() &&
        number->digits.find_first_of(".eE") == std::string::npos) {
      return number->digits;
    }
    return Error{
        ErrorCode::invalid_argument, Disposition::reject,
        fmt::format("the payload lacks the saga's key. Send '{}' as a string or a whole number.",
                    name),
        "saga", ""};
  };
}

StepFunctions functions_of(const SagaStep& step, const std::string& when, const std::string& key) {
  StepFunctions functions;
  functions.command = functions.undo =
      functions.ask = [](const FieldValue& saga_data, const StepRef&) { return saga_data; };
  functions.keep = [name = step.name + "_reply"](const FieldValue&, const FieldValue& message) {
    return FieldValue{FieldMembers{FieldMember{name, message}}};
  };
  functions.condition = [when](const FieldValue& saga_data) {
    const auto* const flag = member_of<bool>(saga_data, when);
    return flag != nullptr && *flag;
  };
  functions.signal_key = key_from(key);
  return functions;
}

void read_step(TableReader& table, const std::string& key, SagaDefinition& definition) {
  auto& step = definition.graph.steps.emplace_back();
  std::string when;
  bool nothing_to_undo = false;
  table.read("name", step.name);
  table.read("kind", step.kind, {StepKind::compensatable, StepKind::pivot, StepKind::retriable});
  table.read("parallel", step.parallel);
  table.read("when", when);
  table.read("send", step.command);
  table.read("undo", step.undo);
  table.read("nothing_to_undo", nothing_to_undo);
  table.read("ask", step.ask);
  table.read("signal", step.signal);
  if (step.command.empty()) step.timeout = {};
  table.read("timeout", step.timeout);
  table.read("retry_delays", step.retry_delays);
  table.read("undo_retry_delays", step.undo_retry_delays);
  table.reject_other_keys();
  if (step.kind == StepKind::compensatable && !step.command.empty() &&
      step.undo.empty() != nothing_to_undo) {
    table.complain(
        fmt::format("step '{}' needs either 'undo' or 'nothing_to_undo = true'.", step.name));
  }
  step.conditional = !when.empty();
  definition.steps.push_back(functions_of(step, when, key));
}

SagaDefinition read_saga(TableReader& table) {
  SagaDefinition definition;
  auto& graph = definition.graph;
  std::string key;
  table.read("name", graph.name);
  table.read("version", graph.version);
  table.read("started_by", graph.started_by);
  table.read("key", key);
  table.read("deadline", graph.deadline);
  table.read("reuse_key", graph.reuse_key);
  table.read("continue_undo", graph.continue_undo);
  table.read("if_missing", graph.if_missing,
             {IfMissing::wait, IfMissing::discard, IfMissing::fail});
  for (auto& step : table.tables("steps", "[[sagas.steps]]"))
    read_step(step, key, definition);
  table.reject_other_keys();
  if (!key.empty()) definition.key = key_from(key);
  definition.start = [](const FieldValue& event) { return event; };
  for (const auto& fault : validate(definition))
    table.complain(fault);
  return definition;
}

std::vector<SagaDefinition> read_sagas(const toml::table& document, Faults& faults) {
  TableReader root(document, faults);
  std::vector<SagaDefinition> definitions;
  std::set<std::pair<std::string, std::int64_t>> seen;
  for (auto& table : root.tables("sagas", "[[sagas]]")) {
    const auto& graph = definitions.emplace_back(read_saga(table)).graph;
    if (!seen.emplace(graph.name, graph.version).second)
      table.complain("this name and version are declared twice. Raise the version.");
  }
  root.reject_other_keys();
  return definitions;
}

}  // namespace

std::optional<std::string> sagas_file(std::string_view destination) {
  constexpr std::string_view scheme = "sagas:";
  if (!destination.starts_with(scheme)) return std::nullopt;
  return std::string(destination.substr(scheme.size()));
}

Result<std::vector<SagaDefinition>> load_sagas(const std::string& path) {
  constexpr std::size_t max_mebibytes = 16;
  const auto text = read_toml_file(path, max_mebibytes);
  if (!text) {
    return Error{ErrorCode::config_invalid, Disposition::stop,
                 fmt::format("{}: {}", path, text.error().message), "config", ""};
  }
  Faults faults{path};
  try {
    auto definitions = read_sagas(toml::parse(*text, std::string_view(path)), faults);
    if (faults.lines.empty()) return definitions;
  } catch (const toml::parse_error& error) {
    faults.add(error.source(), fmt::format("{}. Name a valid TOML file.", error.description()));
  }
  return Error{ErrorCode::config_invalid, Disposition::stop,
               fmt::format("{}", fmt::join(faults.lines, "\n")), "config", ""};
}

}  // namespace postrider::config
