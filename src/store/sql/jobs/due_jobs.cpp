#include "store/sql/jobs/due_jobs.hpp"

#include <algorithm>
#include <tuple>

#include <postrider/job.hpp>

#include "base/try.hpp"
#include "store/sql/jobs/lane_queries.hpp"

namespace postrider::store::jobs {
namespace {

/// Pages grow to this many rows when a take finds many that have to wait behind their serial keys.
constexpr std::size_t most_page_rows = 1000;
/// Asking whether a key is blocked costs about as much as reading this many jobs.
constexpr std::int64_t jobs_per_key_lookup = 16;

DueJob read_due_job(const Query& row) {
  return {row.text(0),
          row.text(1),
          row.time(1),
          row.text(2),
          row.optional_text(3),
          row.integer(4),
          milliseconds(row.integer(5))};
}

bool stands_before(const DueJob& left, const DueJob& right) {
  return std::tie(left.available_at, left.id) < std::tie(right.available_at, right.id);
}

}  // namespace

DueRange::DueRange(Connection& connection, Place place, Timestamp now, std::size_t wanted,
                   FetchHints hints)
    : connection_(connection),
      place_(std::move(place)),
      now_(now),
      wanted_(wanted),
      hints_(hints),
      // One more tells whether there are more.
      page_size_(std::min(wanted, most_page_rows - 1) + 1),
      skipped_(
          &hints.skipped[{place_.route.empty() ? place_.queue : place_.route, place_.priority}]) {}

/// A short backlog that is stale is forgotten. A long one stays in use while it is read again.
Result<void> DueRange::refresh_backlog() {
  auto& skipped = *skipped_;
  if (std::exchange(skipped.is_unfinished, false)) skipped.backlog.read_at = now_;
  if (!skipped.reread) {
    if (!skipped.backlog.is_stale(now_)) return {};
    skipped.reread.emplace();
  }
  const bool is_short = skipped.backlog.jobs < SerialBacklog::max_read_jobs;
  if (!is_short) has_read_on_ = !POSTRIDER_TRY(reread_backlog(*skipped.reread));
  if (has_read_on_) return {};
  skipped = {*skipped.reread, std::nullopt};
  skipped.backlog.read_at = now_;
  return {};
}

/// Returns whether `reread` is complete. It ends before a job that it cannot stand for.
Result<bool> DueRange::reread_backlog(SkippedPart& reread) {
  auto rows = page_after(reread.last, SerialBacklog::max_read_jobs);
  std::int64_t read = 0;
  for (; rows.next(); ++read) {
    auto job = read_due_job(rows);
    if (stands_before(skipped_->last, job) || !job.serial_key) break;
    if (!reread.backlog.add_key(job.queue, *job.serial_key, job.serial_limit)) break;
    ++reread.backlog.jobs;
    reread.last = std::move(job);
  }
  POSTRIDER_TRY(rows.result());
  return read < SerialBacklog::max_read_jobs;
}

Result<const DueJob*> DueRange::front() {
  if (!std::exchange(has_chosen_, true)) {
    POSTRIDER_TRY(refresh_backlog());
    POSTRIDER_TRY(choose_turns());
  }
  if (!in_turn_.empty()) return &in_turn_.front();
  for (;;) {
    auto job = oldest();
    if (!job || *job == nullptr || !gone_.contains((*job)->id)) return job;
    pop_oldest(Passed::gone);
  }
}

void DueRange::pop(Passed passed) {
  if (in_turn_.empty()) return pop_oldest(passed);
  if (passed == Passed::gone) gone_.insert(in_turn_.front().id);
  in_turn_.pop_front();
}

Result<void> DueRange::choose_turns() {
  if (!hints_.has_late_options) return {};
  if (skipped_->backlog.keys.empty()) {
    POSTRIDER_TRY(oldest());
    if (page_.size() < 2) return {};
    const auto& first = page_.front();
    const auto has_keys =
        first.serial_key ? Result<bool>(true) : queue_has_keys(connection_, first.queue);
    if (!has_keys) return has_keys.error();
    if (!*has_keys) return {};
  }
  const bool is_route = !place_.route.empty();
  const JobLane lane{is_route ? place_.route : place_.queue, place_.priority, is_route};
  LaneQueries reads(connection_, lane, now_);
  const auto chosen = POSTRIDER_TRY(hints_.turns.choose(lane, reads, wanted_, now_));
  if (chosen.empty()) return {};
  // Ageing goes by the oldest job, or else the turn of a young one would hold up its whole range.
  auto due_since = now_;
  for (const auto& job : chosen)
    due_since = std::min(due_since, job.place.available_at);
  for (const auto& job : chosen) {
    in_turn_.push_back({job.place.id.to_string(), "", due_since, job.queue, job.serial_key,
                        job.serial_limit, job.timeout});
  }
  return {};
}

Result<const DueJob*> DueRange::oldest() {
  if (!after_) {
    if (auto read = read_backlog_fronts(); !read) return read.error();
  }
  if (read_of_backlog_ >= SerialBacklog::max_read_jobs) {
    has_read_on_ = skipped_->is_unfinished = true;
    return nullptr;
  }
  if (position_ == page_.size() && !last_page_) {
    if (auto read = read_page(); !read) return read.error();
  }
  return position_ == page_.size() ? nullptr : &page_[position_];
}

void DueRange::pop_oldest(Passed passed) {
  const auto& job = page_[position_++];
  if (in_backlog_ || !extends_backlog_) return;
  auto& backlog = skipped_->backlog;
  extends_backlog_ =
      passed != Passed::held && job.due_since && *job.due_since <= now_ - SerialBacklog::min_age;
  if (!extends_backlog_) return;
  skipped_->last = job;
  if (passed != Passed::blocked) return;
  const bool is_known = backlog.keys.contains({job.queue, *job.serial_key});
  read_of_backlog_ += is_known ? 1 : jobs_per_key_lookup;
  backlog.add_key(job.queue, *job.serial_key, job.serial_limit);
  ++backlog.jobs;
}

/// Of the skipped jobs, only the first open ones of each key can run. They are the first page.
Result<void> DueRange::read_backlog_fronts() {
  after_ = skipped_->last;
  in_backlog_ = true;
  for (const auto& [key, serial_limit] : skipped_->backlog.keys) {
    auto rows = connection_.named("jobs_serial_front");
    rows.bind(":queue", key.first).bind(":serial_key", key.second).bind(":limit", serial_limit);
    while (rows.next()) {
      if (auto job = read_due_job(rows); was_skipped(rows, job)) page_.push_back(std::move(job));
    }
    if (auto read = rows.result(); !read) return read;
  }
  std::ranges::sort(page_, stands_before);
  return {};
}

bool DueRange::was_skipped(const Query& row, const DueJob& job) const {
  if (row.text(6) != "pending" || stands_before(skipped_->last, job)) return false;
  if (place_.route.empty()) return row.text(7) == "database" && row.integer(8) == place_.priority;
  return row.text(7) == "broker" && row.text(9) == place_.route;
}

Result<void> DueRange::read_page() {
  if (!std::exchange(in_backlog_, false)) after_ = std::move(page_.back());
  page_.clear();
  position_ = 0;
  auto rows = page_after(*after_, static_cast<std::int64_t>(page_size_));
  while (rows.next())
    page_.push_back(read_due_job(rows));
  last_page_ = page_.size() < page_size_;
  page_size_ = std::min(page_size_ * 4, most_page_rows);
  return rows.result();
}

AnyQuery DueRange::page_after(const DueJob& job, std::int64_t size) const {
  auto rows = connection_.named(place_.due);
  bind_place(rows);
  rows.bind(":after_time", job.available_at).bind(":after_id", job.id).bind(":limit", size);
  return rows;
}

Result<std::optional<Timestamp>> DueRange::next_due() {
  auto row = connection_.named(place_.next_due);
  bind_place(row);
  std::optional<Timestamp> at;
  if (row.next()) at = row.time(0);
  if (auto read = row.result(); !read) return read.error();
  return at;
}

void DueRange::bind_place(Query& row) const {
  row.bind(":now", now_);
  if (place_.route.empty()) {
    row.bind(":queue", place_.queue).bind(":priority", std::int64_t{place_.priority});
  } else {
    row.bind(":route", place_.route);
  }
}

DueQueue::DueQueue(Connection& connection, std::string queue, milliseconds ageing, Timestamp now,
                   std::size_t wanted, FetchHints hints)
    : connection_(connection),
      queue_(std::move(queue)),
      ageing_(ageing),
      now_(now),
      wanted_(wanted),
      hints_(hints) {}

Result<const DueJob*> DueQueue::front() {
  return ageing_ > milliseconds::zero() ? front_by_urgency() : front_by_priority();
}

void DueQueue::pop(Passed passed) {
  ranges_[current_].pop(passed);
}

bool DueQueue::has_read_on() const {
  return std::ranges::any_of(ranges_, &DueRange::has_read_on);
}

/// Looks at a less urgent priority only when the more urgent ones have nothing.
Result<const DueJob*> DueQueue::front_by_priority() {
  for (;;) {
    if (current_ < ranges_.size()) {
      auto job = ranges_[current_].front();
      if (!job || *job != nullptr) return job;
    }
    auto opened = open_next_range();
    if (!opened) return opened.error();
    if (!*opened) return nullptr;
    current_ = ranges_.size() - 1;
  }
}

/// Within a range rows stand by urgency, too, so that the fronts are enough.
Result<const DueJob*> DueQueue::front_by_urgency() {
  if (auto opened = open_all_ranges(); !opened) return opened.error();
  const DueJob* best = nullptr;
  Urgency best_urgency;
  for (std::size_t i = 0; i < ranges_.size(); ++i) {
    auto job = ranges_[i].front();
    if (!job) return job;
    if (*job == nullptr) continue;
    auto urgency = urgency_of(**job, ranges_[i].priority());
    if (best != nullptr && best_urgency <= urgency) continue;
    best = *job;
    best_urgency = std::move(urgency);
    current_ = i;
  }
  return best;
}

DueQueue::Urgency DueQueue::urgency_of(const DueJob& job, int priority) const {
  const auto waited = now_ - job.due_since.value_or(now_);
  return {priority - waited / ageing_, job.due_since.value_or(now_), job.id};
}

Result<bool> DueQueue::open_next_range() {
  if (all_open_) return false;
  auto row = connection_.named("jobs_next_priority");
  row.bind(":queue", queue_);
  row.bind(":after", std::int64_t{ranges_.empty() ? JobPolicy::least_priority - 1
                                                  : ranges_.back().priority()});
  std::optional<std::int64_t> priority;
  if (row.next()) priority = row.optional_integer(0);
  if (auto read = row.result(); !read) return read.error();
  if (!priority) {
    all_open_ = true;
    return false;
  }
  DueRange::Place place{"jobs_due", "jobs_next_due", queue_, static_cast<int>(*priority), ""};
  ranges_.emplace_back(connection_, std::move(place), now_, wanted_, hints_);
  return true;
}

Result<void> DueQueue::open_all_ranges() {
  for (;;) {
    auto opened = open_next_range();
    if (!opened) return opened.error();
    if (!*opened) return {};
  }
}

Result<std::optional<Timestamp>> DueQueue::next_due() {
  if (auto opened = open_all_ranges(); !opened) return opened.error();
  std::optional<Timestamp> first;
  for (auto& range : ranges_) {
    auto at = range.next_due();
    if (!at) return at;
    if (*at && (!first || **at < *first)) first = *at;
  }
  return first;
}

Result<std::optional<std::int64_t>> SerialKeys::free_slot(const DueJob& job) {
  constexpr std::optional<std::int64_t> none;
  auto& key = keys_[{job.queue, job.serial_key.value_or("")}];
  if (key.read < job.serial_limit) {
    if (auto done = read(job, key); !done) return done.error();
  }
  const auto end =
      key.first.begin() + std::min<std::ptrdiff_t>(job.serial_limit, std::ssize(key.first));
  if (std::find(key.first.begin(), end, job.id) == end) return none;
  std::int64_t slot = 0;
  for (const auto occupied : key.occupied) {
    if (occupied != slot) break;
    ++slot;
  }
  return slot < job.serial_limit ? std::optional(slot) : none;
}

void SerialKeys::occupy(const DueJob& job, std::int64_t slot) {
  keys_.at({job.queue, job.serial_key.value_or("")}).occupied.insert(slot);
}

/// Called again only for a row with a greater limit than those before it.
Result<void> SerialKeys::read(const DueJob& job, Key& key) {
  const auto bind_key = [&](Query& rows) {
    rows.bind(":queue", job.queue).bind(":serial_key", *job.serial_key);
  };
  key.first.clear();
  auto first = connection_.named("jobs_serial_first");
  bind_key(first);
  first.bind(":limit", job.serial_limit);
  while (first.next())
    key.first.push_back(first.text(0));
  if (auto read = first.result(); !read) return read;

  auto slots = connection_.named("jobs_serial_slots");
  bind_key(slots);
  while (slots.next())
    key.occupied.insert(slots.integer(0));
  key.read = job.serial_limit;
  return slots.result();
}

Result<bool> QueueRules::is_paused(const std::string& queue) {
  const auto rule = rule_of(queue);
  if (!rule) return rule.error();
  return (*rule)->paused;
}

Result<bool> QueueRules::admit(const std::string& queue) {
  const auto rule = rule_of(queue);
  if (!rule) return rule.error();
  if (!(*rule)->bucket) return true;
  if (!(*rule)->bucket->take()) return false;
  (*rule)->changed = true;
  return true;
}

milliseconds QueueRules::next_token_in(const std::string& queue) const {
  return rules_.at(queue).bucket->next_in();
}

Result<void> QueueRules::store() {
  for (const auto& [queue, rule] : rules_) {
    // An empty look writes nothing, or it would wake all who wait for a commit, and so on.
    if (!rule.changed) continue;
    auto row = connection_.named("queues_store_tokens");
    row.bind(":queue", queue).bind(":now", now_);
    row.bind_real(":tokens", rule.bucket->tokens());
    if (auto done = row.run(); !done) return done;
  }
  return {};
}

Result<QueueRules::Rule*> QueueRules::rule_of(const std::string& queue) {
  if (const auto known = rules_.find(queue); known != rules_.end()) return &known->second;
  auto rule = read(queue);
  if (!rule) return rule.error();
  return &rules_.emplace(queue, std::move(rule).value()).first->second;
}

Result<QueueRules::Rule> QueueRules::read(const std::string& queue) {
  Rule rule;
  auto row = connection_.named("queues_get");
  row.bind(":queue", queue);
  if (!row.next()) {
    if (auto read = row.result(); !read) return read.error();
    return rule;
  }
  rule.paused = !row.is_null(0);
  if (row.is_null(1)) return rule;
  const auto refilled_at = row.time(4);
  // The clock went back: counting starts anew, or the queue would stand still until it has caught
  // up.
  rule.changed = refilled_at && *refilled_at > now_;
  rule.bucket = TokenBucket(static_cast<int>(row.integer(1)), milliseconds(row.integer(2)),
                            row.real(3), refilled_at, now_);
  return rule;
}

}  // namespace postrider::store::jobs
