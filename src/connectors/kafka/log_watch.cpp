#include "connectors/kafka/log_watch.hpp"

#include <algorithm>
#include <limits>
#include <span>
#include <utility>

namespace postrider::kafka {
namespace {

constexpr milliseconds check_interval{5'000};
constexpr int lookup_timeout_ms = 1'500;

}  // namespace

void LogWatch::note(const rd_kafka_message_t& record) {
  // The reader has gone back by itself, so what was known is about another log.
  if (const auto known = read_.find(record.partition);
      known != read_.end() && record.offset < known->second.offset) {
    forget(record.partition);
  }
  const auto time = std::min(rd_kafka_message_timestamp(&record, nullptr),
                             std::numeric_limits<std::int64_t>::max() - 1);
  auto& mark = read_[record.partition];
  mark.time = std::max(mark.time, time + 1);
  mark.offset = record.offset + 1;
  has_news_ = true;
}

void LogWatch::forget(std::int32_t partition) {
  read_.erase(partition);
  verified_.erase(partition);
  outdated_ = true;
}

std::vector<ReplacedLog> LogWatch::poll() {
  if (!running_.valid()) {
    if (!has_news_ || !due_.passed()) return {};
    has_news_ = false;
    outdated_ = false;
    running_ = std::async(std::launch::async, &LogWatch::check, this, verified_, read_);
    return {};
  }
  if (running_.wait_for(milliseconds(0)) != std::future_status::ready) return {};
  auto found = running_.get();
  due_ = Deadline::after(check_interval);
  if (outdated_ || found.verified.size() + found.replaced.size() < read_.size()) has_news_ = true;
  if (outdated_) return {};
  for (const auto& [partition, mark] : found.verified)
    verified_[partition] = mark;
  for (const auto& log : found.replaced)
    forget(log.partition);
  return std::move(found.replaced);
}

LogWatch::Findings LogWatch::check(const Marks& verified, Marks read) const {
  for (auto& [partition, mark] : read) {
    std::int64_t low = 0;
    (void)rd_kafka_get_watermark_offsets(handle_, topic_.c_str(), partition, &low, &mark.log_end);
  }
  // In this order, so that a new mark is never taken from a log that has not been checked.
  Findings found{look_up(std::move(read)), {}};
  const auto answers = look_up(verified);
  for (const auto& [partition, mark] : verified) {
    const auto answer = answers.find(partition);
    if (answer != answers.end() && answer->second.offset == mark.offset) continue;
    found.verified.erase(partition);
    if (answer != answers.end())
      found.replaced.push_back({partition, answer->second.offset, mark.log_end});
  }
  return found;
}

LogWatch::Marks LogWatch::look_up(Marks marks) const {
  if (marks.empty() || ending_) return {};
  const Owned<rd_kafka_topic_partition_list_t> list(rd_kafka_topic_partition_list_new(1));
  for (const auto& [partition, mark] : marks)
    rd_kafka_topic_partition_list_add(list.get(), topic_.c_str(), partition)->offset = mark.time;
  const auto asked = rd_kafka_offsets_for_times(handle_, list.get(), lookup_timeout_ms);
  if (asked != RD_KAFKA_RESP_ERR_NO_ERROR) return {};
  for (const auto& entry : std::span(list->elems, static_cast<std::size_t>(list->cnt))) {
    if (entry.err != RD_KAFKA_RESP_ERR_NO_ERROR) {
      marks.erase(entry.partition);
    } else if (entry.offset >= 0) {
      auto& offset = marks[entry.partition].offset;
      offset = std::min(offset, entry.offset);
    }
  }
  return marks;
}

}  // namespace postrider::kafka
