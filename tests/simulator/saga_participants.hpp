#pragma once
/// \file
/// The services behind the steps of one saga, each behind a barrier. They know which effects exist,
/// and check against that what the saga sends and what it claims in the end (G18 to G20).

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include <postrider/saga/definition.hpp>
#include <postrider/saga/instance.hpp>

#include "simulator/world.hpp"

namespace postrider::simulation {

class SagaParticipants {
 public:
  /// The types of commands. Steps are named by their index.
  static constexpr std::string_view act = "action";
  static constexpr std::string_view undo = "undo";
  static constexpr std::string_view ask = "question";

  /// Ownership: both are borrowed. Conditional steps of `graph` are expected to be skipped.
  SagaParticipants(Run& run, const SagaGraph& graph);

  void on_sent(const NewEvent& command);
  /// Executes a command and returns its reply.
  [[nodiscard]] NewEvent answer(const NewEvent& command);
  /// Compares the state of the saga with the effects.
  void check(const SagaInstance& instance);

 private:
  struct Service {
    int effects = 0;
    bool late = false;  // It took effect after the saga had turned back.
    bool undone = false;
    std::int64_t refused_round = -1;
    bool undo_sent = false;
  };

  [[nodiscard]] AnswerKind run_action(Service& service, const NewEvent& command);
  [[nodiscard]] AnswerKind run_undo(Service& service);
  [[nodiscard]] AnswerKind run_handler();
  void check_action(std::size_t step);
  void check_undo(std::size_t step);
  [[nodiscard]] bool lacks_effect(std::size_t step) const;
  [[nodiscard]] bool needs_undo(std::size_t step) const;

  Run& run_;
  const SagaGraph& graph_;
  unsigned fault_percent_;
  std::vector<Service> services_;
  bool turned_back_ = false;
};

}  // namespace postrider::simulation
