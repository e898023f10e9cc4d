// `postrider flow …`: works on files, and needs no database.

#include <fstream>

#include <postrider/saga/flow_manifest.hpp>

#include "cli/given.hpp"
#include "config/declared_sagas.hpp"
#include "features/sagas/commands.hpp"
#include "features/sagas/saga.hpp"
#include "features/sagas/saga_view.hpp"

namespace postrider::cli {
namespace {

/// Room for thousands of reactions.
constexpr std::streamsize most_manifest_bytes = 1 << 20;

Result<FlowManifest> read_manifest(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string json(most_manifest_bytes + 1, '\0');
  if (!file.read(json.data(), most_manifest_bytes + 1).eof()) {
    return bad_input("the file cannot be read, or is larger than 1 MiB. Specify a manifest file.");
  }
  json.resize(static_cast<std::size_t>(file.gcount()));
  return decode_manifest(json);
}

CommandResult export_manifest(const SagaOptions& options, Console& console) {
  const auto definitions = POSTRIDER_TRY(config::load_sagas(options.file));
  FlowManifest manifest{options.service};
  for (const auto& definition : definitions)
    add_saga(manifest, definition.graph);
  const auto json = POSTRIDER_TRY(encode_manifest(manifest));
  console.print(json + "\n");
  return ExitCode::ok;
}

}  // namespace

CommandResult run_flow(const Call<SagaOptions>& options, Console& console) {
  if (options.command == "flow export") return export_manifest(options.flags, console);
  std::vector<FlowManifest> manifests;
  for (const auto& path : options.flags.manifests) {
    auto manifest = POSTRIDER_TRY(about(path, read_manifest(path)));
    manifests.push_back(std::move(manifest));
  }
  if (options.command == "flow graph") {
    console.print(options.flags.format == "dot" ? flow_to_dot(manifests)
                                                : flow_to_mermaid(manifests));
    return ExitCode::ok;
  }
  const auto findings = check_flow(manifests);
  console.print(SagaView{options.flags, console}.findings(findings));
  return findings.empty() ? ExitCode::ok : ExitCode::exceeded;
}

}  // namespace postrider::cli
