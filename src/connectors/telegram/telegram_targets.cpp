#include "connectors/telegram/telegram_targets.hpp"

#include <algorithm>
#include <utility>

#include "connectors/telegram/telegram_options.hpp"

namespace postrider::telegram {
namespace {

constexpr std::chrono::seconds store_patience{5};
// Signs that a 429 is about the bot and not about one chat.
constexpr std::chrono::seconds longest_chat_pause{30};
constexpr std::chrono::seconds flood_memory{10};
constexpr const char* pace_target = "pace";  // no chat has this name
// A turn that is used late moves close to those of others. This bound adds three messages at most
// to a second of the default pace.
constexpr milliseconds turn_lapses_after{100};

// Whatever happened in the database, no message has left, and none is at fault.
Error nothing_sent(Error error) {
  error.disposition = Disposition::retry;
  return error;
}

}  // namespace

Targets::Targets(const TelegramOptions& options, std::unique_ptr<TargetStore> store,
                 const Clock& clock)
    : destination_(destination_name(options)),
      pause_scope_(options.pause_scope),
      interval_(options.pace.interval),
      store_(std::move(store)),
      clock_(clock),
      limiter_(interval_, options.rate_group, destination_) {}

Result<std::vector<TargetRecord>> Targets::look_up(const std::set<std::string>& chats) {
  if (auto saved = save(); !saved) return nothing_sent(saved.error());
  const auto deadline = Deadline::after(store_patience);
  std::vector<std::string> asked(chats.begin(), chats.end());
  asked.emplace_back(all_chats);
  auto records = store_->find(destination_, asked, clock_.database_override(), deadline);
  if (!records) return nothing_sent(records.error());
  if (std::ranges::count(*records, all_chats, &TargetRecord::target) == 0) bot_paused_until_ = {};

  std::set<std::string> successors;
  for (const auto& record : *records) {
    if (record.state == TargetState::moved) successors.insert(record.moved_to);
  }
  if (successors.empty()) return records;
  asked.assign(successors.begin(), successors.end());
  const auto more = store_->find(destination_, asked, clock_.database_override(), deadline);
  if (!more) return nothing_sent(more.error());
  records->insert(records->end(), more->begin(), more->end());
  return records;
}

std::optional<TargetRecord> Targets::learn(const std::string& chat, const EventId& event,
                                           const Verdict& verdict) {
  TargetRecord record{destination_,
                      chat,
                      TargetState::dead,
                      verdict.dead_reason,
                      event.value().to_string(),
                      verdict.moved_to,
                      verdict.outcome.after};
  if (!verdict.moved_to.empty()) {
    record.state = TargetState::moved;
    record.reason = "migrated";
  } else if (verdict.outcome.kind == OutcomeKind::throttled) {
    record.state = TargetState::throttled;
    record.reason = "flood";
    if (pauses_the_bot(chat, record.remaining)) {
      // Requests that ran side by side may be told different waits; the longest holds.
      const auto now = clock_.steady();
      bot_paused_until_ = std::max(bot_paused_until_, now + record.remaining);
      record.target = all_chats;
      record.remaining = std::chrono::ceil<milliseconds>(bot_paused_until_ - now);
    }
  } else if (verdict.outcome.kind != OutcomeKind::gone) {
    return std::nullopt;
  }
  unsaved_.push_back(record);
  return record;
}

// A throttle that is over counts as no record. A relay's role may not delete the row.
void Targets::forget(const std::string& chat) {
  unsaved_.push_back({destination_, chat, TargetState::throttled, "returned"});
}

bool Targets::pauses_the_bot(const std::string& chat, milliseconds wait) {
  const auto now = clock_.steady();
  const auto before = std::exchange(last_flood_, Flood{chat, now});
  const bool spreads = before && before->chat != chat && now - before->at <= flood_memory;
  return pause_scope_ == PauseScope::bot || wait > longest_chat_pause || spreads;
}

Result<milliseconds> Targets::wait_for_turn() {
  if (interval_ == milliseconds(0)) return interval_;
  if (!turn_ || clock_.steady() > *turn_ + turn_lapses_after) {
    const auto wait = store_->reserve(destination_, pace_target, interval_,
                                      clock_.database_override(), Deadline::after(store_patience));
    if (!wait) return nothing_sent(wait.error());
    turn_ = clock_.steady() + *wait;
  }
  const auto now = clock_.steady();
  if (now < *turn_) return std::chrono::ceil<milliseconds>(*turn_ - now);
  return limiter_.is_shared() ? limiter_.try_acquire(now) : milliseconds(0);
}

Result<void> Targets::save() {
  const auto deadline = Deadline::after(store_patience);
  for (; !unsaved_.empty(); unsaved_.pop_front()) {
    auto stored = store_->put(unsaved_.front(), clock_.database_override(), deadline);
    if (!stored) return stored;
  }
  return {};
}

}  // namespace postrider::telegram
