#pragma once
/// \file
/// Separates a handler's frames from whatever else it prints.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace postrider::runner {

/// A frame runs from the byte 0x1E to the next newline. Memory is bounded by `max_frame_bytes`.
class FrameSplitter {
 public:
  static constexpr std::size_t max_frame_bytes = 1U << 20U;
  /// Longer lines of ordinary output are reported in pieces.
  static constexpr std::size_t max_output_bytes = 4000;

  enum class Piece : std::uint8_t {
    frame,
    output,     ///< a line outside any frame, without its newline
    oversized,  ///< a frame that was too long; its text is empty, and its rest is skipped
  };
  using Sink = std::function<void(Piece, std::string_view)>;

  void feed(std::string_view bytes, const Sink& sink);
  /// Reports output that lacks its newline, and drops an incomplete frame.
  void finish(const Sink& sink);

 private:
  enum class State : std::uint8_t { output, frame, skipping };

  void append(std::string_view bytes, const Sink& sink);

  State state_ = State::output;
  std::string partial_;
};

}  // namespace postrider::runner
