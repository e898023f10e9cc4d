// postrider verify: a recorded history, the tables, or both, given to the checker.
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <functional>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "checker/checker.hpp"
#include "checker/json_lines.hpp"
#include "cli/session.hpp"
#include "features/verify/commands.hpp"
#include "features/verify/table_scan.hpp"
#include "features/verify/verify_report.hpp"
#include "runtime/integrity/losses.hpp"

namespace postrider::cli {
namespace {

class Verification {
 public:
  explicit Verification(Console& console) : console_(console) {}

  CliResult<void> save_to(const std::string& path) {
    if (std::error_code ignored; std::filesystem::is_regular_file(path, ignored)) {
      return Failure(ExitCode::io, "the file already exists. Choose another name for --save.",
                     path);
    }
    saved_.open(path);
    if (!saved_) return file_failed(path);
    return {};
  }

  CliResult<void> check_history(const std::string& path) {
    std::ifstream file(path);
    std::string line(checker::most_line_bytes, '\0');
    std::int64_t number = 1;
    for (; file.getline(line.data(), std::ssize(line)); ++number) {
      const auto length = static_cast<std::size_t>(file.gcount()) - (file.eof() ? 0 : 1);
      const auto record = checker::parse_line({line.data(), length});
      if (!record) return bad_line(path, number, record.error().message);
      see(*record);
    }
    if (!file.is_open() || file.bad()) return file_failed(path);
    if (!file.eof())
      return bad_line(path, number, "the line is too long. Write one record per line.");
    return {};
  }

  CliResult<void> check_tables(const Invocation& call) {
    const auto session = POSTRIDER_TRY(open_session(call, console_));
    auto skipped = POSTRIDER_TRY(
        verify::scan_tables(*session.backend().database(), session.settings().relay.store_timeout,
                            [&](const checker::Record& record) { see(record); }));
    const auto checked = verify::check_owed_events(*session.backend().database(),
                                                   session.settings().relay.store_timeout,
                                                   std::bind_front(&VerifyReport::add, &report_));
    if (!checked && checked.error().code != ErrorCode::permission_denied) return checked.error();
    if (!checked) skipped.emplace_back("outbox_owed");
    report_.skip(skipped);
    const auto losses = POSTRIDER_TRY(integrity::find_losses(session, integrity::Depth::all));
    for (const auto& loss : losses) {
      if (loss.code != "partitions_missing")
        report_.add_loss(loss);  // The checker has a rule for that.
    }
    return {};
  }

  CommandResult finish(const VerifyOptions& chosen) {
    console_.end_progress();
    console_.print(chosen.json ? report_.json() : report_.text(console_));
    if (saved_.is_open() && !saved_.flush()) return file_failed(chosen.save);
    return report_.violations() == 0 ? ExitCode::ok : ExitCode::exceeded;
  }

 private:
  static constexpr std::int64_t progress_step = 20'000;

  void see(const checker::Record& record) {
    checker_.see(record);
    report_.count(record);
    if (saved_.is_open()) saved_ << checker::to_line(record) << '\n';
    if (++records_ % progress_step == 0) console_.progress(fmt::format("{} checked", records_));
  }

  static Failure file_failed(const std::string& path) {
    return {ExitCode::io, std::generic_category().message(errno) + ". Check the path and its disk.",
            path};
  }

  static Failure bad_line(const std::string& path, std::int64_t number, std::string_view why) {
    return {ExitCode::data, why, fmt::format("{}:{}", path, number)};
  }

  Console& console_;
  VerifyReport report_;
  checker::Checker checker_{
      [this](const checker::Rule& rule, std::string what) { report_.add(rule, std::move(what)); }};
  std::ofstream saved_;
  std::int64_t records_ = 0;
};

}  // namespace

CommandResult run_verify(const Call<VerifyOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  if (chosen.requeue || chosen.accept_loss) return run_loss_repair(options, console);
  Verification verification(console);
  if (!chosen.save.empty()) POSTRIDER_TRY(verification.save_to(chosen.save));
  if (!chosen.history.empty()) POSTRIDER_TRY(verification.check_history(chosen.history));
  if (!chosen.offline) POSTRIDER_TRY(verification.check_tables(options));
  return verification.finish(chosen);
}

}  // namespace postrider::cli
