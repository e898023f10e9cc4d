#pragma once
/// \file
/// Sagas as the commands print them, in the format that `options` asks for.

#include <string>
#include <vector>

#include <postrider/saga/flow_manifest.hpp>
#include <postrider/saga/operations.hpp>

#include "cli/console.hpp"
#include "core/sagas/code_saga.hpp"
#include "features/sagas/commands.hpp"

namespace postrider::cli {

/// Ownership: borrows all.
struct SagaView {
  const SagaOptions& options;
  const Console& console;
  const core::CodeSaga* code = nullptr;  ///< the journal, if the saga shown is written as code

  [[nodiscard]] std::string list(const std::vector<SagaInstance>& instances,
                                 const std::string& next) const;
  [[nodiscard]] std::string versions(const std::vector<SagaVersion>& found) const;
  [[nodiscard]] std::string locks(const std::vector<SagaLock>& found,
                                  const std::string& next) const;
  [[nodiscard]] std::string show(const SagaDetail& saga) const;
  [[nodiscard]] std::string trace(const SagaDetail& saga) const;
  [[nodiscard]] std::string graph(const SagaGraph& definition) const;
  [[nodiscard]] std::string findings(const std::vector<FlowFinding>& found) const;
  /// What an operator's command has done, or would do.
  [[nodiscard]] std::string change(const SagaDetail& saga) const;
};

}  // namespace postrider::cli
