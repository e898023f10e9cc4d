#include "cli/command_tree.hpp"

#include <sstream>

#include "cli/command.hpp"
#include "cli/commands.hpp"
#include "cli/feature_group.hpp"

namespace postrider::cli {
namespace {

// The help says in words, or a usage error does, what an option needs and excludes; CLI11 would put
// all of it before the description.
class PlainFormatter final : public CLI::Formatter {
 public:
  PlainFormatter() { column_width(name_width); }
  std::string make_option_opts(const CLI::Option* option) const override {
    const auto type = option->get_type_name();
    return type.empty() ? "" : " " + type;
  }

  /// Wraps the description at spaces. CLI11 indents the lines that follow the first.
  std::string make_option_desc(const CLI::Option* option) const override {
    std::istringstream words(option->get_description());
    std::string text;
    std::size_t line_start = 0;
    for (std::string word; words >> word;) {
      // A default stays on one line with its label.
      if (std::string rest; word.starts_with("[default") && std::getline(words, rest)) word += rest;
      if (!text.empty()) {
        const bool fits = text.size() - line_start + 1 + word.size() <= description_width;
        text += fits ? ' ' : '\n';
        if (!fits) line_start = text.size();
      }
      text += word;
    }
    return text;
  }

 private:
  static constexpr std::size_t name_width = 32;
  static constexpr std::size_t description_width = 68;
};

void add_own_commands(Command app) {
  auto& chosen = app.flags<VersionOptions>();
  auto version = app.command("version", "Show the versions of Postrider and its client libraries",
                             "  postrider version --format json\n");
  version.runs(run_version).get("/api/v1/version", admin::Role::view).without_store();
  version.add_format(chosen.json);
  auto completion = app.command("completion", "Print a shell completion script",
                                "  source <(postrider completion bash)\n");
  completion
      .command("bash", "Print the completion script for bash",
               "  source <(postrider completion bash)\n")
      .runs(run_completion);
  completion
      .command("zsh", "Print the completion script for zsh",
               "  source <(postrider completion zsh)\n")
      .runs(run_completion);
  completion
      .command("fish", "Print the completion script for fish",
               "  postrider completion fish | source\n")
      .runs(run_completion);
}

std::vector<Feature>& installed_features() {
  static std::vector<Feature> all;
  return all;
}

std::map<std::string_view, std::string_view>& headings_by_feature() {
  static std::map<std::string_view, std::string_view> all;
  return all;
}

void declare_commands(CommandTree& tree) {
  const auto commands = [&] { return tree.app.get_subcommands([](CLI::App*) { return true; }); };
  std::vector<std::string_view> headings;  // one for each top-level command
  for (const auto& feature : features()) {
    if (feature.declare_commands != nullptr) feature.declare_commands(Command(tree, tree.app));
    headings.resize(commands().size(), headings_by_feature().at(feature.name));
  }
  add_own_commands(Command(tree, tree.app));
  headings.resize(commands().size(), "Other commands");
  // This comes last, because a subcommand that is added later would inherit the heading.
  auto heading = headings.begin();
  for (auto* command : commands())
    command->group(std::string(*heading++));
}

void require_subcommands(CLI::App& command, const CommandTree& tree) {
  const auto inner = command.get_subcommands([](const CLI::App*) { return true; });
  if (!inner.empty()) command.require_subcommand(tree.behaviours.contains(&command) ? 0 : 1, 1);
  for (auto* each : inner)
    require_subcommands(*each, tree);
}

}  // namespace

void install_features(std::vector<Feature> all) {
  installed_features() = std::move(all);
}

void install_feature_groups(const std::vector<FeatureGroup>& groups) {
  std::vector<Feature> all;
  for (const auto& group : groups) {
    for (const auto& feature : group.features) {
      headings_by_feature()[feature.name] = group.heading;
      all.push_back(feature);
    }
  }
  install_features(std::move(all));
}

std::span<const Feature> features() {
  return installed_features();
}

std::string full_name(const CLI::App& command) {
  const auto* parent = command.get_parent();
  if (parent == nullptr) return {};
  return parent->get_parent() == nullptr ? command.get_name()
                                         : full_name(*parent) + " " + command.get_name();
}

CommandTree::CommandTree()
    : app("Delivers a SQL database's events to subscribers and routes, reliably and in order.",
          "postrider") {
  app.formatter(std::make_shared<PlainFormatter>());  // commands added below inherit it
  app.footer(
      "Getting started:\n"
      "  postrider init --store sqlite:app.db --to file:events.jsonl\n"
      "  postrider migrate\n"
      "  postrider emit --type order.placed --aggregate order/1 --payload '{\"id\":1}'\n"
      "  postrider relay\n\n"
      "Subscribers need no relay and no configuration file, because your application's worker\n"
      "runs them. Watch them with `postrider status`, `postrider check` and `postrider "
      "dashboard`.\n\n"
      "Run `postrider COMMAND --help` for a command's options and examples. Flags override\n"
      "environment variables (POSTRIDER_...), which override postrider.toml.");
  declare_commands(*this);
  require_subcommands(app, *this);
}

}  // namespace postrider::cli
