#include "runner/stdio/frame_splitter.hpp"

#include <algorithm>

namespace postrider::runner {

void FrameSplitter::feed(std::string_view bytes, const Sink& sink) {
  constexpr char frame_start = '\x1e';
  while (!bytes.empty()) {
    const auto* const end = std::find_if(bytes.begin(), bytes.end(),
                                         [](char c) { return c == '\n' || c == frame_start; });
    const auto length = static_cast<std::size_t>(end - bytes.begin());
    append(bytes.substr(0, length), sink);
    if (end == bytes.end()) return;
    if (state_ == State::frame) sink(Piece::frame, partial_);
    if (state_ == State::output && !partial_.empty()) sink(Piece::output, partial_);
    partial_.clear();
    state_ = *end == frame_start ? State::frame : State::output;
    bytes.remove_prefix(length + 1);
  }
}

void FrameSplitter::finish(const Sink& sink) {
  if (state_ == State::output && !partial_.empty()) sink(Piece::output, partial_);
  partial_.clear();
  state_ = State::output;
}

void FrameSplitter::append(std::string_view bytes, const Sink& sink) {
  if (state_ == State::skipping) return;
  if (state_ == State::frame && partial_.size() + bytes.size() > max_frame_bytes) {
    partial_.clear();
    state_ = State::skipping;
    return sink(Piece::oversized, {});
  }
  while (state_ == State::output && partial_.size() + bytes.size() > max_output_bytes) {
    const auto room = max_output_bytes - partial_.size();
    sink(Piece::output, partial_.append(bytes.substr(0, room)));
    partial_.clear();
    bytes.remove_prefix(room);
  }
  partial_.append(bytes);
}

}  // namespace postrider::runner
