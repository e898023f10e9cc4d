// The steps that involve only the saga itself: sleeps, waits for signals, the pivot and patches.

#include "saga/turn_step.hpp"
#include "store/sql/rows.hpp"
#include "values/name_check.hpp"

namespace postrider {
namespace saga_turns {
namespace {

constexpr std::size_t max_awaited_signals = 100;

/// A sleep is a wait without signals.
class WaitStep final : public Step {
 public:
  WaitStep(Turn& turn, const std::string& name, std::string_view kind,
           std::vector<std::string> signals, std::optional<milliseconds> timeout)
      : Step(turn, name, kind), signals_(std::move(signals)), timeout_(time_left(timeout)) {
    if (kind == "wait" && (signals_.empty() || signals_.size() > max_awaited_signals))
      client::refuse("the wait has no signal, or too many. Give 1 to 100 names.");
    for (const auto& signal : signals_)
      check_name("the signal's name", signal, client::max_step_name_bytes).value();
  }

  [[nodiscard]] bool needs_signal() const override { return !timeout_; }

 private:
  [[nodiscard]] bool has_timer() const {
    return is_waiting() && ledger_.progress("wait").contains("timer");
  }

  // The fence reads the clock first, so a signal that was committed before the timeout is seen.
  void perform(Entry entry) override {
    ledger_.fenced(Work::fresh, [&] {
      if (const auto signal = take_signal()) {
        entry.code = signal->code;
        return succeed(entry, signal->reply, "signal " + signal->code);
      }
      // If a deployment has removed the timeout, the wait begins again without it.
      const bool has_begun = is_waiting() && !(needs_signal() && has_timer());
      if (has_begun && !ledger_.is_due()) return keep_waiting(entry);
      if (has_begun) return succeed(entry, "null", signals_.empty() ? "sleep" : "timeout");
      auto change = begin(entry);
      change.wait["for"] = signals_.empty() ? "sleep" : "signal";
      if (!signals_.empty()) change.wait["signals"] = signals_;
      change.timer = timeout_;
      save(entry, change);
    });
  }

  [[nodiscard]] std::optional<JournalRow> take_signal() const {
    if (signals_.empty()) return std::nullopt;
    const bool can_be_late = has_timer() && !needs_signal();
    auto oldest = ledger_.statement("turn_signal");
    oldest.bind_list(":names", signals_).bind(":has_timer", std::int64_t{can_be_late});
    const auto rows = store::texts_of(oldest).value();
    if (rows.empty()) return std::nullopt;
    ledger_.statement("turn_take_signal").bind(":step", rows.front()).run().value();
    return ledger_.read_row(rows.front());
  }

  const std::vector<std::string> signals_;
  const std::optional<milliseconds> timeout_;
};

/// The pivot, or the marker of a patch. Code need not reach a marker that is deprecated.
class MarkerStep final : public Step {
 public:
  MarkerStep(Turn& turn, const std::string& name, std::string_view kind, bool is_deprecated = false)
      : Step(turn, name, kind), is_deprecated_(is_deprecated) {}

 private:
  void perform(Entry entry) override {
    entry.skipped = is_deprecated_;
    ledger_.record(Work::fresh, [&] {
      if (entry.kind == "pivot") ledger_.set_progress("pivot", true);
      succeed(entry);
    });
  }

  const bool is_deprecated_;
};

bool reach_patch(Turn& turn, const std::string& patch, bool is_deprecated) {
  check_name("the patch's name", patch, client::max_step_name_bytes).value();
  auto& known = turn.replay().patches;
  if (const auto found = known.find(patch); found != known.end()) return found->second;
  const auto marker = "@patch/" + patch;
  const bool applies = turn.has_patch(marker);
  if (applies) turn.reach(MarkerStep(turn, marker, "patch", is_deprecated));
  known[patch] = applies;
  return applies;
}

}  // namespace
}  // namespace saga_turns

void SagaSteps::sleep(const std::string& name, SaturatedDuration duration) {
  turn_.reach(saga_turns::WaitStep(turn_, name, "sleep", {}, duration));
}

std::optional<SagaSignal> SagaSteps::wait_any(const std::string& name,
                                              const std::vector<std::string>& signal_names,
                                              OptionalDuration timeout) {
  const auto entry = turn_.reach(saga_turns::WaitStep(turn_, name, "wait", signal_names, timeout));
  if (entry.code.empty()) return std::nullopt;
  return SagaSignal{entry.code, entry.result};
}

void SagaSteps::pivot() {
  turn_.reach(saga_turns::MarkerStep(turn_, "@pivot", "pivot"));
}

bool SagaSteps::patched(const std::string& patch) {
  return saga_turns::reach_patch(turn_, patch, false);
}

void SagaSteps::deprecate_patch(const std::string& patch) {
  saga_turns::reach_patch(turn_, patch, true);
}

}  // namespace postrider
