#include "store/sql/schema_objects.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.hpp"

namespace postrider::store {
namespace {

// The migrations are formatted uniformly: a statement begins in the first column and names its
// object in its first line, and the columns of a table are indented by two spaces.

constexpr auto outbox_view = "outbox";
constexpr auto trigger_of_outbox_view = "outbox_insert";
constexpr std::string_view name_characters = "abcdefghijklmnopqrstuvwxyz0123456789_";

std::vector<std::string_view> lines_in(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty())
    lines.push_back(take_until(text, "\n"));
  return lines;
}

std::string leading_name(std::string_view text) {
  return std::string(text.substr(0, text.find_first_not_of(name_characters)));
}

/// Returns the name, without the prefix, in a statement's first line.
std::string object_in(std::string_view line) {
  constexpr std::string_view placeholder = "{prefix}";
  const auto at = line.find(placeholder);
  return at == std::string_view::npos ? "" : leading_name(line.substr(at + placeholder.size()));
}

/// Returns "table", "view" or "sequence" if `line` creates one.
std::string kind_created_by(std::string_view line) {
  if (line.starts_with("CREATE TABLE ")) return "table";
  if (line.starts_with("CREATE SEQUENCE ")) return "sequence";
  if (line.starts_with("CREATE VIEW ") || line.starts_with("CREATE OR REPLACE VIEW "))
    return "view";
  return "";
}

/// Returns "index", "trigger" or "function" if `line` creates one. A named key has an index.
std::string part_created_by(std::string_view line) {
  if (line.starts_with("  CONSTRAINT {prefix}")) return "index";
  if (!line.starts_with("CREATE ")) return "";
  const auto has = [&](std::string_view word) { return line.find(word) != std::string_view::npos; };
  if (has(" INDEX ")) return "index";
  if (has(" TRIGGER ")) return "trigger";
  return has(" FUNCTION ") ? "function" : "";
}

/// Returns the arguments of a CREATE FUNCTION as DROP FUNCTION takes them, without defaults.
/// Neither a type nor a default has a comma or a parenthesis.
std::string arguments_in(std::string_view head) {
  take_until(head, "(");
  std::vector<std::string_view> arguments;
  for (auto list = take_until(head, ")"); !list.empty();) {
    auto argument = take_until(list, ",");
    argument.remove_prefix(std::min(argument.find_first_not_of(" \n"), argument.size()));
    arguments.push_back(take_until(argument, " DEFAULT "));
  }
  return fmt::format("({})", fmt::join(arguments, ", "));
}

/// Whether `body` is `written` with any text in place of its placeholders. Tools that run printed
/// migrations may change the white space.
bool is_body(std::string written, std::string body) {
  const auto is_space = [](char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; };
  std::erase_if(written, is_space);
  std::erase_if(body, is_space);
  std::size_t at = 0;
  for (std::string_view rest = written; !rest.empty(); take_until(rest, "}")) {
    const auto piece = take_until(rest, "{");
    at = body.find(piece, at);
    if (at == std::string::npos) return false;
    at += piece.size();
  }
  return true;
}

/// Replaces `from` where it begins a line.
void replace_beginnings(std::string& script, std::string_view from, std::string_view to) {
  const auto line = fmt::format("\n{}", from);
  for (auto at = script.find(line); at != std::string::npos; at = script.find(line, at + 1))
    script.replace(at + 1, from.size(), to);
}

/// Divides a script by whether `selects` holds for the first line of a statement. Returns the
/// selected statements and the rest.
template <class Predicate>
std::pair<std::string, std::string> partition_script(std::string_view sql, Predicate selects) {
  std::pair<std::string, std::string> parts;
  bool selected = false;
  bool in_block = false;
  for (const auto line : lines_in(sql)) {
    selected = selected || selects(line);
    (selected ? parts.first : parts.second).append(line).append("\n");
    if (!selected) continue;
    in_block = line == "BEGIN" || (in_block && line != "END;");
    if (!in_block && line.ends_with(';')) selected = false;
  }
  return parts;
}

}  // namespace

void SchemaObjects::read_script(int step, std::string_view sql) {
  Object* table = nullptr;
  for (auto line : lines_in(sql)) {
    if (line.starts_with(')')) table = nullptr;
    const auto part = part_created_by(line);
    if (!part.empty()) created_parts_.emplace(object_in(line), Object{part, {}, "", step});
    if (part == "function") {
      auto rest = sql.substr(static_cast<std::size_t>(line.data() - sql.data()));
      const auto head = take_until(rest, "AS $");
      const bool needs_a_table = head.find("{prefix}", head.find('(')) != std::string_view::npos;
      const auto is_same = [&](const Droppable& other) {
        return other.name == object_in(line) && other.arguments == arguments_in(head);
      };
      if (std::ranges::none_of(in_order_, is_same))
        in_order_.push_back({part, object_in(line), step, arguments_in(head), needs_a_table});
      const auto quote = fmt::format("${}$", take_until(rest, "$"));
      created_functions_.emplace(object_in(line), take_until(rest, quote));
    }
    if (table != nullptr && line.starts_with("  ")) {
      line.remove_prefix(line.starts_with("  `") || line.starts_with("  \"") ? 3 : 2);
      if (auto column = leading_name(line); !column.empty()) table->columns.insert(column);
    } else if (const auto kind = kind_created_by(line); !kind.empty()) {
      const auto [object, is_new] = created_.emplace(object_in(line), Object{kind, {}, "", step});
      if (is_new) in_order_.push_back({kind, object->first, step});
      table = is_new && kind == "table" ? &object->second : nullptr;
    }
  }
}

std::string SchemaObjects::names() const {
  auto list = prefix_ + "postrider_schema";  // A step adds columns to it.
  for (const auto* objects : {&created_, &created_parts_}) {
    for (const auto& [name, object] : *objects)
      list.append(",").append(prefix_).append(name);
  }
  return list;
}

void SchemaObjects::add_existing(const std::string& name, const std::string& kind,
                                 const std::string& detail) {
  if (kind == "trigger") existing_triggers_[name] = detail;
  if (kind == "function") existing_functions_.emplace(name, detail);
  if (kind == "trigger" || kind == "function") return;
  auto& object = existing_[name];
  if (kind == "column") {
    object.columns.insert(detail);
  } else {
    object.kind = kind;
    object.definition = detail;
  }
}

bool SchemaObjects::is_empty() const {
  return existing_.size() == existing_.count(prefix_ + "postrider_schema") &&
         existing_triggers_.empty() && existing_functions_.empty();
}

// A table is ours if it has all of our columns, and a view if it reads our events.
SchemaObjects::Owner SchemaObjects::owner_of(const std::string& name) const {
  const auto found = existing_.find(prefix_ + name);
  const auto wanted = created_.find(name);
  if (found == existing_.end() || wanted == created_.end()) return Owner::nobody;
  const auto& object = found->second;
  const bool ours = object.kind == wanted->second.kind &&
                    std::ranges::includes(object.columns, wanted->second.columns) &&
                    (object.kind != "view" ||
                     object.definition.find(prefix_ + "outbox_events") != std::string::npos);
  return ours ? Owner::postrider : Owner::application;
}

// An index or a trigger is ours if its table is, and a function if a migration has its body.
std::optional<std::string> SchemaObjects::clash_with(const std::string& name,
                                                     const Object& part) const {
  const auto full_name = prefix_ + name;
  const auto is_ours = [&](const std::string& table) {
    return table.starts_with(prefix_) && owner_of(table.substr(prefix_.size())) == Owner::postrider;
  };
  if (part.kind == "index") {
    const auto found = existing_.find(full_name);
    if (found == existing_.end()) return std::nullopt;
    if (found->second.kind == "index" && is_ours(found->second.definition)) return std::nullopt;
    return found->second.kind;
  }
  if (part.kind == "function") {
    const auto [first, last] = created_functions_.equal_range(name);
    for (const auto& existing : existing_functions_) {
      const auto has_body = [&](const auto& ours) { return is_body(ours.second, existing.second); };
      if (existing.first == full_name && std::none_of(first, last, has_body)) return part.kind;
    }
    return std::nullopt;
  }
  if (name == trigger_of_outbox_view && view_name_is_taken()) return std::nullopt;
  const auto found = existing_triggers_.find(full_name);
  if (found == existing_triggers_.end() || is_ours(found->second)) return std::nullopt;
  return part.kind;
}

Result<void> SchemaObjects::check_names(const std::map<int, std::string>& applied,
                                        std::optional<int> target, std::string_view origin) const {
  const auto is_pending = [&](int step) {
    return !applied.contains(step) && (!target || step <= *target);
  };
  std::vector<std::string> clashes;
  for (const auto& [name, object] : created_) {
    if (!is_pending(object.step) || name == outbox_view || owner_of(name) != Owner::application)
      continue;
    const auto full_name = prefix_ + name;
    clashes.push_back(fmt::format("the {} {}", existing_.at(full_name).kind, full_name));
  }
  for (const auto& [name, part] : created_parts_) {
    const auto kind = is_pending(part.step) ? clash_with(name, part) : std::nullopt;
    if (kind) clashes.push_back(fmt::format("the {} {}{}", *kind, prefix_, name));
  }
  if (clashes.empty()) return {};
  return Error{ErrorCode::config_invalid, Disposition::stop,
               fmt::format("Postrider needs the name of {}, which it did not create. Nothing was "
                           "changed. Rename it, or give Postrider's tables other names with the "
                           "setting prefix = \"postrider_\".",
                           fmt::join(clashes, " and of ")),
               std::string(origin), ""};
}

bool SchemaObjects::has_objects_of(int step) const {
  bool any = false;
  for (const auto& [name, object] : created_) {
    if (object.step != step || name == outbox_view) continue;
    if (owner_of(name) != Owner::postrider) return false;
    any = true;
  }
  return any;
}

bool SchemaObjects::view_name_is_taken() const {
  return owner_of(outbox_view) == Owner::application;
}

std::string SchemaObjects::up_script(int step, std::string_view sql) const {
  if (is_empty()) return std::string(sql);
  const auto owner = owner_of(outbox_view);
  const bool with_view = owner == Owner::postrider ||
                         (owner == Owner::nobody && step == created_.at(outbox_view).step);
  auto script = with_view ? std::string(sql) : without_outbox_view(sql);
  // SQLite has no ADD COLUMN IF NOT EXISTS.
  const auto adds_existing_column = [&](std::string_view line) {
    constexpr std::string_view add = " ADD COLUMN ";
    const auto at = line.find(add);
    if (!line.starts_with("ALTER TABLE ") || at == std::string_view::npos) return false;
    const auto table = existing_.find(prefix_ + object_in(line));
    return table != existing_.end() &&
           table->second.columns.contains(leading_name(line.substr(at + add.size())));
  };
  script = partition_script(script, adds_existing_column).second;
  if (!existing_functions_.empty())
    replace_beginnings(script, "CREATE FUNCTION ", "CREATE OR REPLACE FUNCTION ");
  // The sequence is kept, so that no number is given out twice.
  replace_beginnings(script, "CREATE SEQUENCE {", "CREATE SEQUENCE IF NOT EXISTS {");
  if (owner == Owner::postrider && step == created_.at(outbox_view).step && !has_objects_of(step))
    script.insert(0, "DROP VIEW {schema}{prefix}outbox;\n");
  return script;
}

std::string SchemaObjects::down_script(std::string_view sql) const {
  const auto drops_foreign = [&](std::string_view line) {
    return line.starts_with("DROP ") && owner_of(object_in(line)) == Owner::application;
  };
  const auto script = partition_script(sql, drops_foreign).second;
  return owner_of(outbox_view) == Owner::postrider ? script : without_outbox_view(script);
}

std::string SchemaObjects::drop_script(int last_step, bool has_drop_sequence) const {
  std::string views;
  std::string tables;
  std::string rest;
  // Each statement goes in front, so a table is dropped before those that it refers to.
  for (const auto& object : in_order_) {
    const bool is_function = object.kind == "function";
    if (object.step > last_step || (!is_function && owner_of(object.name) == Owner::application))
      continue;
    const auto drop = [&](std::string& group, std::string_view word) {
      group.insert(0, fmt::format("DROP {} IF EXISTS {{schema}}{{prefix}}{}{};\n", word,
                                  object.name, object.arguments));
    };
    if (object.kind == "view") drop(views, "VIEW");
    if (object.kind == "table") drop(tables, "TABLE");
    if (object.kind == "sequence") drop(rest, has_drop_sequence ? "SEQUENCE" : "TABLE");
    if (is_function) drop(object.needs_a_table ? tables : rest, "FUNCTION");
  }
  return views + tables + rest;
}

std::string without_outbox_view(std::string_view sql) {
  const auto is_about_view = [](std::string_view line) {
    if (!line.starts_with("CREATE ") && !line.starts_with("DROP ")) return false;
    const auto name = object_in(line);
    return name == outbox_view || name == trigger_of_outbox_view;
  };
  return partition_script(sql, is_about_view).second;
}

std::string inserts_of(std::string_view sql) {
  const auto is_insert = [](std::string_view line) { return line.starts_with("INSERT "); };
  return partition_script(sql, is_insert).first;
}

std::string with_bookkeeping(int step, std::string_view name, std::string_view sql,
                             std::string_view create_bookkeeping) {
  if (create_bookkeeping.ends_with(';')) create_bookkeeping.remove_suffix(1);
  return fmt::format(
      "{}{}\nINSERT INTO {{schema}}{{prefix}}postrider_schema (number, name) VALUES ({}, '{}');\n",
      step == 1 ? fmt::format("{};\n\n", create_bookkeeping) : "", sql, step, name);
}

}  // namespace postrider::store
