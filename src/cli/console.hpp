#pragma once
/// \file
/// Where a command speaks: results to standard output, everything else to standard error.
///
/// Colour and progress only on a terminal; never colour when NO_COLOR is set or TERM is "dumb".

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "cli/failure.hpp"

namespace postrider::cli {

enum class Style { plain, bold, red, yellow, green };

/// What a command has said, when it does not run for a terminal.
struct Transcript {
  std::string output;
  std::string complaints;     ///< "WHAT: WHY", one per line, without a final newline
  bool is_forbidden = false;  ///< The caller's role has refused it, and not the database.
};

class Console {
 public:
  Console();
  /// Writes into `transcript`, which is borrowed; drops notes and never asks.
  explicit Console(Transcript& transcript) : transcript_(&transcript) {}
  /// The same for output that `screen` will print later. `notes` gets the notes at once.
  Console(Transcript& transcript, const Console& screen,
          std::function<void(std::string_view)> notes);
  /// Returns this console, except that it appends plain results to `output`, which is borrowed.
  [[nodiscard]] Console printing_to(std::string& output) const;
  /// Returns this console, except that a table which is too wide for the terminal loses its empty
  /// columns and is then split, where it would otherwise get a line for each cell.
  [[nodiscard]] Console fitting_tables() const {
    auto fitting = *this;
    fitting.fits_tables_ = true;
    return fitting;
  }
  [[nodiscard]] bool fits_tables() const { return fits_tables_; }

  /// Results. A reader that went away (`postrider status | head -1`) is no error.
  void print(std::string_view text);
  /// Everything that is not a result.
  void note(std::string_view text);

  /// "postrider: WHAT: WHY"; `why` ends with what to do.
  void complain(std::string_view what, std::string_view why);

  /// Sets the subject of the failures that have none.
  void set_command(std::string_view name) { command_ = name; }
  /// Prints the failure, if there is one, and returns the exit code.
  ExitCode report(const CommandResult& result);
  ExitCode report(const CliResult<void>& result);

  /// Replaces the line of progress; does nothing unless standard error is a terminal.
  void progress(std::string_view text);
  void end_progress();

  /// Asks on the terminal; nothing when there is nobody to ask.
  [[nodiscard]] std::optional<bool> confirm(std::string_view question);

  [[nodiscard]] std::string styled(Style style, std::string_view text) const;
  [[nodiscard]] bool input_is_terminal() const;
  [[nodiscard]] bool errors_are_terminal() const { return errors_are_terminal_; }
  /// Columns of the terminal; nothing when the output goes elsewhere and may be of any width.
  [[nodiscard]] std::optional<std::size_t> width() const;

 private:
  Transcript* transcript_ = nullptr;
  std::string* output_ = transcript_ == nullptr ? nullptr : &transcript_->output;
  std::function<void(std::string_view)> notes_;
  std::string command_;
  bool output_is_terminal_ = false;
  bool errors_are_terminal_ = false;
  bool colour_ = false;
  bool fits_tables_ = false;
  bool progress_shown_ = false;
};

}  // namespace postrider::cli
