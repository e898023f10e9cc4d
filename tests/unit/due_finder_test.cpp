// What a `DueFinder` returns and how much it reads, on a table in memory.

#include "store/common/finders/due_finder.hpp"

#include <algorithm>
#include <limits>
#include <random>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace postrider::store {
namespace {

using std::chrono::hours;
using std::chrono::seconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using Seqs = std::vector<std::int64_t>;

constexpr auto pending = DeliveryStatus::pending;
constexpr auto dispatched = DeliveryStatus::dispatched;
constexpr auto failed = DeliveryStatus::failed;
constexpr int backlog = 3 * RouteLines::max_step_rows;

/// The blocking rows of one route, with the indexes of step 019. A row's id is its seq.
class MemoryRows final : public OpenRowReader {
 public:
  std::map<std::int64_t, OpenRow> rows;
  std::size_t reads = 0;

  void put(const OpenRow& row) {
    erase(row.seq);
    rows[row.seq] = row;
    by_key_.emplace(row.key, row.seq);
    if (row.status != failed) by_time_.emplace(row.due_at, row.seq);
  }

  void erase(std::int64_t seq) {
    if (const auto row = rows.extract(seq)) {
      by_key_.erase({row.mapped().key, seq});
      by_time_.erase({row.mapped().due_at, seq});
    }
  }

  Result<std::vector<OpenRows>> by_time(std::span<const TimeRange> ranges) override {
    std::vector<OpenRows> found;
    for (const auto& range : ranges)
      found.push_back(read(by_time_, {range.after.at, range.after.seq}, range.until, range.limit));
    return found;
  }

  Result<OpenRows> of_keys(const std::string& /*route*/, std::span<const std::string> keys,
                           std::size_t per_key) override {
    OpenRows found;
    for (const auto& key : keys)
      std::ranges::copy(read(by_key_, {key, 0}, key, per_key), std::back_inserter(found));
    return found;
  }

  Result<OpenRows> of_ids(std::span<const std::string> ids) override {
    OpenRows found;
    for (const auto& id : ids) {
      if (const auto row = rows.find(std::stoll(id)); row != rows.end())
        found.push_back(row->second);
    }
    reads += ids.size();
    return found;
  }

  Result<OpenRows> after_key(const std::string& /*route*/, const std::string& key,
                             std::size_t limit) override {
    return read(by_key_, {key, std::numeric_limits<std::int64_t>::max()}, std::string("~"), limit);
  }

  Result<OpenRows> without_key(const std::string& /*route*/, std::int64_t after_seq,
                               std::size_t limit) override {
    return read(by_key_, {"", after_seq}, std::string(), limit);
  }

 private:
  template <class Key>
  using Index = std::set<std::pair<Key, std::int64_t>>;

  template <class Key>
  OpenRows read(const Index<Key>& index, const typename Index<Key>::value_type& after,
                const Key& last, std::size_t limit) {
    OpenRows found;
    for (auto at = index.upper_bound(after);
         at != index.end() && at->first <= last && found.size() < limit; ++at)
      found.push_back(rows.at(at->second));
    reads += 1 + found.size();
    return found;
  }

  Index<std::string> by_key_;
  Index<Timestamp> by_time_;
};

class DueFinding : public ::testing::Test {
 protected:
  std::int64_t store(const std::string& key, DeliveryStatus status = pending,
                     milliseconds due_in = {}, int partition = 0) {
    ++last_seq_;
    start_.now += std::chrono::microseconds(1);
    table_.put({std::to_string(last_seq_), last_seq_, key, Partition(partition), status,
                start_.now + due_in, false});
    return last_seq_;
  }

  void change(std::int64_t seq, DeliveryStatus status, milliseconds due_in = {}) {
    auto row = table_.rows.at(seq);
    row.status = status;
    row.due_at = start_.now + due_in;
    row.is_retry = true;
    table_.put(row);
  }

  void store_blocked_lines(int lines, int followers) {
    for (int place = 0; place <= followers; ++place) {
      for (int line = 0; line < lines; ++line)
        store("blocked/" + std::to_string(line), place == 0 ? failed : pending);
    }
  }

  Seqs poll() {
    start_.now += milliseconds(1);
    table_.reads = 0;
    const auto found = finder_.find(table_, request_, start_).value();
    more_ = found.more;
    Seqs seqs;
    std::ranges::transform(found.rows, std::back_inserter(seqs), &OpenRow::seq);
    return seqs;
  }

  /// Polls until something is returned or nothing is left to search.
  Seqs search() {
    for (;;) {
      auto seqs = poll();
      EXPECT_LE(table_.reads, 6 * RouteLines::max_step_rows);
      if (!seqs.empty() || !more_) return seqs;
    }
  }

  Seqs send() {
    auto seqs = search();
    for (const auto seq : seqs)
      table_.erase(seq);
    return seqs;
  }

  /// What the contract of `Store::due` allows, by looking at every row.
  [[nodiscard]] Seqs all_due() const {
    Seqs due;
    std::set<std::string> blocked(request_.skipped_keys.begin(), request_.skipped_keys.end());
    for (const auto& [seq, row] : table_.rows) {
      const bool is_free = row.status != failed && row.due_at <= start_.now &&
                           row.partition == Partition(0) && !blocked.contains(row.key);
      if (is_free) due.push_back(seq);
      if (!is_free && !row.key.empty()) blocked.insert(row.key);
    }
    return due;
  }

  MemoryRows table_;
  DueFinder finder_;
  DueRequest request_{{Partition(0)}, {"out"}, 10, 1000, std::nullopt};
  PollStart start_{Timestamp(hours(1000)), 1, 2};
  std::int64_t last_seq_ = 0;
  bool more_ = false;
};

TEST_F(DueFinding, The_first_poll_jumps_over_a_long_blocked_line) {
  store_blocked_lines(1, backlog);
  const auto free = store("free");

  EXPECT_THAT(poll(), ElementsAre(free));
  EXPECT_LT(table_.reads, RouteLines::max_step_rows + 200);
  EXPECT_FALSE(more_);
}

TEST_F(DueFinding, Many_blocked_lines_are_passed_once_and_in_bounded_steps) {
  store_blocked_lines(backlog, 1);
  const auto free = store("free");

  EXPECT_THAT(send(), ElementsAre(free));
  EXPECT_THAT(search(), IsEmpty());
  EXPECT_THAT(poll(), IsEmpty());
  EXPECT_LT(table_.reads, 5U);
}

TEST_F(DueFinding, A_quiet_key_is_found_behind_a_long_line_that_is_skipped) {
  for (int row = 0; row < backlog; ++row)
    store("busy");
  const auto quiet = store("quiet");
  request_.skipped_keys = {"busy"};

  EXPECT_THAT(poll(), ElementsAre(quiet));
  request_.skipped_keys = {};
  EXPECT_THAT(poll(), Contains(1));
}

TEST_F(DueFinding, A_line_is_free_as_soon_as_an_operator_has_discarded_its_dead_letter) {
  store_blocked_lines(1, 1);
  EXPECT_THAT(search(), IsEmpty());

  table_.erase(1);
  ++start_.version;

  EXPECT_THAT(poll(), ElementsAre(2));
}

TEST_F(DueFinding, A_line_that_was_freed_by_hand_is_found_by_small_checks) {
  constexpr int lines = 1000;
  store_blocked_lines(lines, 1);
  EXPECT_THAT(search(), IsEmpty());
  table_.erase(lines);

  Seqs found;
  for (int check = 0; check < 10 && found.empty(); ++check) {
    start_.now += RouteLines::check_interval;
    found = poll();
    EXPECT_LT(table_.reads, RouteLines::check_rows + 20);
  }

  EXPECT_THAT(found, ElementsAre(2 * lines));
}

TEST_F(DueFinding, Nothing_is_missed_when_the_clock_goes_back) {
  EXPECT_THAT(poll(), IsEmpty());
  start_.now -= hours(1);
  const auto row = store("a");

  EXPECT_THAT(poll(), ElementsAre(row));
}

TEST_F(DueFinding, A_retry_does_not_wait_for_the_backlog_of_its_route) {
  for (int row = 0; row < 1000; ++row)
    store(std::to_string(row));
  change(poll().at(0), pending, seconds(1));
  send();

  start_.now += seconds(1);

  EXPECT_THAT(poll(), Contains(1));
}

TEST_F(DueFinding, Long_lines_take_turns) {
  constexpr int lines = 4 * RouteLines::min_lines;
  for (int row = 0; row < 20 * lines; ++row)
    store(std::to_string(row % lines));

  for (int sent = 0; sent < lines + 10;)
    sent += static_cast<int>(send().size());

  EXPECT_GT(table_.rows.begin()->first, lines);
}

TEST_F(DueFinding, The_global_key_goes_on_when_another_relay_has_sent_its_head) {
  const auto foreign = store("*", pending, {}, 1);
  const auto own = store("*");
  EXPECT_THAT(poll(), IsEmpty());

  table_.erase(foreign);

  EXPECT_THAT(poll(), ElementsAre(own));
}

/// A random history of what relays and operators do. The clock stays below `check_interval`, so no
/// check can make up for a line that was wrongly forgotten.
class DueHistory : public DueFinding, public ::testing::WithParamInterface<unsigned> {
 protected:
  int below(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }

  void store_some(int keys) {
    for (int count = below(5) == 0 ? below(150) : below(4); count > 0; --count) {
      const int key = below(keys + 1);
      const auto status = below(30) == 0 ? dispatched : pending;
      store(key == 0 ? "" : std::to_string(key), status,
            milliseconds(below(4) == 0 ? below(40) : 0), key % 7 == 6 ? 1 : 0);
    }
  }

  void end_waiting_rows() {
    for (const auto& [seq, row] : std::map(table_.rows)) {
      if (row.status == dispatched && below(3) == 0) table_.erase(seq);
      if (row.status != failed || below(40) != 0) continue;
      below(2) == 0 ? table_.erase(seq) : change(seq, pending);
      ++start_.version;
    }
  }

  void expect_runs_from_their_heads(const Seqs& returned) {
    const auto due = all_due();
    std::set<std::string> ended;
    for (const auto seq : due) {
      const auto& key = table_.rows.at(seq).key;
      if (!std::ranges::binary_search(returned, seq)) {
        ended.insert(key);
      } else if (!key.empty()) {
        EXPECT_FALSE(ended.contains(key)) << seq << " overtakes an earlier row";
      }
    }
    EXPECT_TRUE(std::ranges::includes(due, returned));
    EXPECT_TRUE(more_ || returned == due) << "a row was missed";
  }

  void attempt(const Seqs& returned) {
    std::set<std::string> stopped;
    for (const auto seq : returned) {
      const auto key = table_.rows.at(seq).key;
      if (!key.empty() && stopped.contains(key)) continue;
      const int outcome = below(30);
      if (outcome == 0) change(seq, failed);
      if (outcome == 1) change(seq, pending, milliseconds(below(20)));
      if (outcome == 2) change(seq, dispatched, milliseconds(below(20)));
      if (outcome > 3) table_.erase(seq);
      if (outcome <= 3) stopped.insert(key);
    }
  }

  std::mt19937 random_{GetParam()};
};

TEST_P(DueHistory, A_poll_returns_only_unbroken_runs_and_misses_no_row) {
  const int keys = 1 << (GetParam() % 10);
  for (int step = 0; step < 150 && !HasFailure(); ++step) {
    if (step < 60) store_some(keys);
    end_waiting_rows();
    request_.limit = 1 + static_cast<std::size_t>(below(100));
    request_.skipped_keys.assign(below(5) == 0 ? 1 : 0, std::to_string(1 + below(keys)));
    const auto returned = poll();
    expect_runs_from_their_heads(returned);
    attempt(returned);
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, DueHistory, ::testing::Range(0U, 20U));

}  // namespace
}  // namespace postrider::store
