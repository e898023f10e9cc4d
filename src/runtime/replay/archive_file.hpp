#pragma once
/// \file
/// Reads the archive file in the order of `seq`.
///
/// The file is not sorted: an event with a dead letter is purged later than its successors. So the
/// reader scans the file for an index of the next events, which has a fixed maximum size, and scans
/// it again when the index is used up. Lines that are appended meanwhile are added to the index.
///
/// Thread safety: one thread at a time.

#include <cstddef>
#include <cstdint>
#include <fstream>
#include <functional>
#include <limits>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/event.hpp>
#include <postrider/result.hpp>

namespace postrider::replay {

/// Parses one line of the file, apart from `seq` and `created_at`.
using RecordParser = std::function<Result<NewEvent>(std::string_view line)>;

struct ArchiveSource {
  std::string path;  ///< Empty if no archive is configured.
  RecordParser parse;
};

struct ArchivedEvent {
  std::shared_ptr<const Event> event;  ///< It is null for a damaged line.
  bool is_erased = false;
  /// Versions before 0.8.0 also archived the payloads of jobs, which look like events without an
  /// aggregate.
  bool may_be_job = false;
};

class ArchiveFile {
 public:
  explicit ArchiveFile(ArchiveSource source);

  /// Scans a part of the file, and returns whether the index is ready for the events after `after`.
  /// Requires: `after` never decreases. Errors: `config_invalid` if the file cannot be read.
  [[nodiscard]] Result<bool> update_index(std::int64_t after);

  /// Returns the seq up to which the events after `after` stay within both limits. The range
  /// includes at least one event if there is any. Requires: the index is ready.
  [[nodiscard]] std::int64_t batch_end(std::int64_t after, std::size_t max_events,
                                       std::size_t max_bytes) const;

  /// Returns the events in (after, last]. An event that was archived twice is returned twice.
  /// Requires: `last` is at most `batch_end`.
  [[nodiscard]] Result<std::vector<ArchivedEvent>> read(std::int64_t after, std::int64_t last);

  /// Counts the scanned lines that `read` never returns: those without a seq, those that are too
  /// long, and a last one that does not end. Empty lines are ignored.
  [[nodiscard]] std::int64_t unindexed_lines() const {
    return unindexed_lines_ + (line_head_.empty() ? 0 : 1);
  }

 private:
  struct Line {
    std::int64_t seq = 0;
    std::int64_t offset = 0;
    std::size_t size = 0;
  };
  static constexpr auto unbounded = std::numeric_limits<std::int64_t>::max();

  void scan(std::string_view chunk, std::int64_t after);
  void sort_and_trim(std::int64_t after);
  [[nodiscard]] ArchivedEvent event_of(std::int64_t seq, std::string_view line) const;
  [[nodiscard]] Error unreadable() const;

  ArchiveSource source_;
  std::ifstream file_;
  std::vector<Line> index_;
  bool sorted_ = true;
  std::int64_t indexed_until_ = unbounded;  // Greater seqs did not fit into the index.
  std::int64_t scanned_ = 0;
  std::int64_t line_offset_ = 0;
  std::string line_head_;
  std::int64_t unindexed_lines_ = 0;
};

}  // namespace postrider::replay
