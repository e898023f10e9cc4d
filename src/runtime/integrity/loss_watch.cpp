#include <algorithm>
#include <chrono>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "runtime/integrity/parts.hpp"
#include "runtime/integrity/witnesses.hpp"

namespace postrider::integrity {
namespace {

constexpr milliseconds comparison_interval = std::chrono::minutes(10);
/// While a loss is reported, its repair is noticed this soon.
constexpr milliseconds repair_interval = std::chrono::seconds(10);
/// The pause between renewals starts short and doubles, so that new work has a witness soon.
constexpr milliseconds first_renewal_pause = std::chrono::seconds(5);
constexpr milliseconds longest_renewal_pause = std::chrono::minutes(5);
constexpr milliseconds renewal_timeout{2000};
constexpr milliseconds last_renewal_timeout{500};

std::vector<std::string_view> subjects_of(Engines engines) {
  std::vector<std::string_view> subjects;
  if (engines.worker || engines.relay) subjects.push_back(subject::deliveries);
  if (engines.worker) subjects.push_back(subject::schedules);
  if (engines.receiver) subjects.push_back(subject::messages);
  if (engines.relay) subjects.push_back(subject::replays);
  return subjects;
}

/// It reports no failure of the database, because the daemon's engines do.
class LossWatch final : public service::Service {
 public:
  LossWatch(const runtime::Session& session, Engines engines, observe::Log& log)
      : Service("integrity"), session_(session), log_(log), subjects_(subjects_of(engines)) {}

  Result<service::Next> step(const service::Context& context) override {
    const auto now = context.now();
    const bool compares = now >= compare_at_;
    if (compares) {
      const auto losses = find_certain_losses(session_);
      if (losses) report(*losses);
      compare_at_ = now + (losses && losses->empty() ? comparison_interval : repair_interval);
    }
    if (context.stop.stop_requested()) return service::Next::when_woken();
    is_reachable_ = renew(renewal_timeout, !reported_.empty()).ok();
    const auto pause = std::exchange(pause_, std::min(2 * pause_, longest_renewal_pause));
    return service::Next::at(std::min(compare_at_, now + pause));
  }

  void finish(const service::Context& /*context*/) override {
    if (is_reachable_) static_cast<void>(renew(last_renewal_timeout, false));
    session_.failures().clear(failure_name);
  }

 private:
  static constexpr const char* failure_name = "integrity:tables";

  void report(const Losses& losses) {
    std::set<std::pair<std::string_view, std::string>> known;
    for (const auto& loss : losses) {
      const auto& key = *known.emplace(loss.code, loss.name).first;
      if (reported_.contains(key)) continue;
      log_.write(Severity::error, "tables_disagree",
                 {{"code", std::string(loss.code)}, {"detail", loss.what + " " + loss.fix}});
    }
    reported_ = std::move(known);
    if (losses.empty()) return session_.failures().clear(failure_name);
    session_.failures().report(failure_name, {ErrorCode::storage_failed, Disposition::stop,
                                              losses.front().what, name(), ""});
  }

  /// While nothing changes, this costs one statement for each subject.
  Result<void> renew(milliseconds timeout, bool has_losses) {
    if (!keeps_witnesses_) {
      const auto evidence = POSTRIDER_TRY(read_evidence(session_, timeout));
      keeps_witnesses_ = evidence.may_read_witnesses;
      if (!keeps_witnesses_) return {};
    }
    Tables tables(session_.backend().database(), timeout);
    std::vector<Witness> chosen;
    for (const auto about : std::vector(subjects_)) {
      auto found = choose_witnesses(session_, tables, about);
      if (!found && !is_table_unavailable(found.error())) return found.error();
      if (!found) std::erase(subjects_, about);
      if (found) std::ranges::move(*found, std::back_inserter(chosen));
    }
    const auto identity = [](const Witness& each) { return std::tie(each.last_seq, each.item); };
    if (noted_ && !has_losses && std::ranges::equal(chosen, *noted_, {}, identity, identity))
      return {};
    auto evidence = POSTRIDER_TRY(read_evidence(session_, timeout));
    const auto losses = POSTRIDER_TRY(judge_witnesses(session_, evidence, true));
    if (!losses.empty() && !has_losses) compare_at_ = Instant::min();
    POSTRIDER_TRY(store_witnesses(session_, evidence, chosen));
    POSTRIDER_TRY(withdraw_others(evidence, chosen, timeout));
    noted_ = has_losses ? std::nullopt : std::optional(std::move(chosen));
    return {};
  }

  /// The receipt of a message that has been processed is not kept for ever, and an operator may
  /// delete a delivery that has become a dead letter.
  Result<void> withdraw_others(const Evidence& evidence, const std::vector<Witness>& chosen,
                               milliseconds timeout) const {
    for (const auto& each : evidence.witnesses) {
      const bool may_vanish = each.subject == subject::messages ||
                              (each.subject == subject::deliveries && each.name == "publish");
      const auto is_renewed = [&](const Witness& other) {
        return other.subject == each.subject && other.name == each.name;
      };
      if (!may_vanish || each.is_lost || std::ranges::count(subjects_, each.subject) == 0 ||
          std::ranges::any_of(chosen, is_renewed))
        continue;
      POSTRIDER_TRY(
          transact(*session_.backend().database(), Deadline::after(timeout),
                   [&](Tables& tables) { return tables.execute("witness_delete", key_of(each)); }));
    }
    return {};
  }

  const runtime::Session& session_;
  observe::Log& log_;
  std::vector<std::string_view> subjects_;  // without those that the role may not read
  std::optional<std::vector<Witness>> noted_;
  std::set<std::pair<std::string_view, std::string>> reported_;
  Instant compare_at_ = Instant::min();
  milliseconds pause_ =
      session_.settings().pool.serves_many_stores ? longest_renewal_pause : first_renewal_pause;
  bool keeps_witnesses_ = false;
  bool is_reachable_ = true;
};

}  // namespace

std::shared_ptr<service::Service> loss_watch_service(const runtime::Session& session,
                                                     Engines engines, observe::Log& log) {
  return std::make_shared<LossWatch>(session, engines, log);
}

}  // namespace postrider::integrity
