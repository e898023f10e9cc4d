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

/// Each step returns the exit code of its failure, which it has reported.
class Verification {
 public:
  explicit Verification(Console& console) : console_(console) {}

  std::optional<ExitCode> save_to(const std::string& path) {
    if (std::error_code ignored; std::filesystem::is_regular_file(path, ignored)) {
      console_.complain(path, "the file already exists. Choose another name for --save.");
      return ExitCode::io;
    }
    saved_.open(path);
    if (!saved_) return file_failed(path);
    return std::nullopt;
  }

  std::optional<ExitCode> check_history(const std::string& path) {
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
    return std::nullopt;
  }

  std::optional<ExitCode> check_tables(const DatabaseOptions& database) {
    Session session(database);
    if (const auto failed = session.open(Needs::store, console_)) return failed;
    auto skipped =
        verify::scan_tables(*session.backend().database(), session.settings().relay.store_timeout,
                            [&](const checker::Record& record) { see(record); });
    if (!skipped) return console_.fail("verify", skipped.error());
    const auto checked = verify::check_owed_events(*session.backend().database(),
                                                   session.settings().relay.store_timeout,
                                                   std::bind_front(&VerifyReport::add, &report_));
    if (!checked && checked.error().code != ErrorCode::permission_denied)
      return console_.fail("verify", checked.error());
    if (!checked) skipped->emplace_back("outbox_owed");
    report_.skip(*skipped);
    const auto losses = integrity::find_losses(session, integrity::Depth::all);
    if (!losses) return console_.fail("verify", losses.error());
    for (const auto& loss : *losses) {
      if (loss.code != "partitions_missing")
        report_.add_loss(loss);  // The checker has a rule for that.
    }
    return std::nullopt;
  }

  ExitCode finish(const VerifyOptions& chosen) {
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

  ExitCode file_failed(const std::string& path) {
    console_.complain(path,
                      std::generic_category().message(errno) + ". Check the path and its disk.");
    return ExitCode::io;
  }

  ExitCode bad_line(const std::string& path, std::int64_t number, std::string_view why) {
    console_.complain(fmt::format("{}:{}", path, number), why);
    return ExitCode::data;
  }

  Console& console_;
  VerifyReport report_;
  checker::Checker checker_{
      [this](const checker::Rule& rule, std::string what) { report_.add(rule, std::move(what)); }};
  std::ofstream saved_;
  std::int64_t records_ = 0;
};

}  // namespace

ExitCode run_verify(const Call<VerifyOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  if (chosen.requeue || chosen.accept_loss) return run_loss_repair(options, console);
  Verification verification(console);
  std::optional<ExitCode> failed;
  if (!chosen.save.empty()) failed = verification.save_to(chosen.save);
  if (!failed && !chosen.history.empty()) failed = verification.check_history(chosen.history);
  if (!failed && !chosen.offline) failed = verification.check_tables(options.database);
  return failed ? *failed : verification.finish(chosen);
}

}  // namespace postrider::cli
