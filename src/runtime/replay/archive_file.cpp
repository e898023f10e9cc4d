#include "runtime/replay/archive_file.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "base/timestamp_text.hpp"

namespace postrider::replay {
namespace {

constexpr std::size_t index_lines = 250'000;
constexpr std::size_t chunk_bytes = 64U << 10U;
constexpr int chunks_per_step = 256;
constexpr std::size_t head_bytes = 128;  // The id and the seq are the first fields of a line.
// JSON may take six characters for each byte of the payload.
constexpr std::size_t max_line_bytes = 7 * EventLimits::most_payload_bytes;

/// Returns the rest of the JSON string that begins with `opening` at `position`.
std::string_view string_after(std::string_view line, std::string_view opening,
                              std::size_t position) {
  if (position == std::string_view::npos) return {};
  line.remove_prefix(position + opening.size());
  return line.substr(0, line.find('"'));
}

/// Returns 0 if the line has no seq.
std::int64_t seq_of_line(std::string_view head) {
  constexpr std::string_view opening = R"("seq":")";
  const auto digits = string_after(head, opening, head.find(opening));
  std::int64_t seq = 0;
  if (!digits.empty()) std::from_chars(digits.data(), digits.data() + digits.size(), seq);
  return seq;
}

}  // namespace

ArchiveFile::ArchiveFile(ArchiveSource source)
    : source_(std::move(source)), file_(source_.path, std::ios::binary) {}

Result<bool> ArchiveFile::update_index(std::int64_t after) {
  if (!file_.is_open()) return unreadable();
  if (after >= indexed_until_) {
    index_.clear();
    indexed_until_ = unbounded;
    scanned_ = line_offset_ = unindexed_lines_ = 0;
    line_head_.clear();
  }
  file_.clear();
  file_.seekg(scanned_);
  std::string chunk(chunk_bytes, '\0');
  for (int count = 0; count < chunks_per_step; ++count) {
    file_.read(chunk.data(), std::ssize(chunk));
    if (file_.bad()) return unreadable();
    scan({chunk.data(), static_cast<std::size_t>(file_.gcount())}, after);
    if (!file_) {
      sort_and_trim(after);
      return true;
    }
  }
  return false;
}

void ArchiveFile::scan(std::string_view chunk, std::int64_t after) {
  while (!chunk.empty()) {
    const auto newline = chunk.find('\n');
    line_head_.append(chunk.substr(0, std::min(newline, head_bytes - line_head_.size())));
    const auto taken = newline == std::string_view::npos ? chunk.size() : newline + 1;
    scanned_ += static_cast<std::int64_t>(taken);
    chunk.remove_prefix(taken);
    if (newline == std::string_view::npos) return;

    const Line line{seq_of_line(line_head_), line_offset_,
                    static_cast<std::size_t>(scanned_ - line_offset_ - 1)};
    line_offset_ = scanned_;
    line_head_.clear();
    if (line.size > 0 && (line.seq <= 0 || line.size > max_line_bytes)) ++unindexed_lines_;
    if (line.seq <= after || line.seq > indexed_until_ || line.size > max_line_bytes) continue;
    sorted_ = sorted_ && (index_.empty() || index_.back().seq <= line.seq);
    index_.push_back(line);
    if (index_.size() >= 2 * index_lines) sort_and_trim(after);
  }
}

void ArchiveFile::sort_and_trim(std::int64_t after) {
  if (!std::exchange(sorted_, true)) std::ranges::sort(index_, {}, &Line::seq);
  if (index_.size() < 2 * index_lines) return;
  index_.erase(index_.begin(), std::ranges::upper_bound(index_, after, {}, &Line::seq));
  if (index_.size() <= index_lines) return;
  indexed_until_ = index_[index_lines].seq;
  index_.erase(std::ranges::upper_bound(index_, indexed_until_, {}, &Line::seq), index_.end());
}

std::int64_t ArchiveFile::batch_end(std::int64_t after, std::size_t max_events,
                                    std::size_t max_bytes) const {
  std::size_t events = 0;
  std::size_t bytes = 0;
  for (auto line = std::ranges::upper_bound(index_, after, {}, &Line::seq); line != index_.end();
       ++line) {
    bytes += line->size;
    if (++events >= max_events || bytes >= max_bytes) return line->seq;
  }
  return indexed_until_;
}

Result<std::vector<ArchivedEvent>> ArchiveFile::read(std::int64_t after, std::int64_t last) {
  std::vector<ArchivedEvent> events;
  std::string text;
  file_.clear();
  for (auto line = std::ranges::upper_bound(index_, after, {}, &Line::seq);
       line != index_.end() && line->seq <= last; ++line) {
    text.resize(line->size);
    if (!file_.seekg(line->offset).read(text.data(), std::ssize(text))) return unreadable();
    events.push_back(event_of(line->seq, text));
  }
  return events;
}

ArchivedEvent ArchiveFile::event_of(std::int64_t seq, std::string_view line) const {
  // A header may have this name too, but it comes earlier. In the payload, quotes are escaped.
  constexpr std::string_view opening = R"("created_at":")";
  const auto created_at = parse_timestamp(string_after(line, opening, line.rfind(opening)));
  auto record = source_.parse(line);
  if (!created_at || !record || !record->id) return {};
  auto event = std::make_shared<Event>();
  event->seq = Seq(seq);
  event->id = *record->id;
  event->aggregate = std::move(record->aggregate);
  event->aggregate_version = record->aggregate_version;
  event->type = std::move(record->type);
  event->payload = std::move(record->payload);
  event->content_type = std::move(record->content_type);
  event->headers = std::move(record->headers);
  event->created_at = *created_at;
  // This field follows `created_at`, and lines of earlier versions lack it.
  const auto rest = line.substr(line.rfind(opening));
  if (rest.find(R"("erased_at":)") != std::string_view::npos)
    return {event, rest.find(R"("erased_at":null)") == std::string_view::npos};
  return {event, event->payload.empty() && event->headers.empty(), !event->aggregate};
}

Error ArchiveFile::unreadable() const {
  auto message =
      source_.path.empty()
          ? std::string("no archive is configured. Set retention.archive_file.")
          : fmt::format("the archive file {} cannot be read. Check that it exists on this host.",
                        source_.path);
  return {ErrorCode::config_invalid, Disposition::stop, std::move(message), "replay", ""};
}

}  // namespace postrider::replay
