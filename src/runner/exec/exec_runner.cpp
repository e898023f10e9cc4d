#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <utility>

#include <fmt/format.h>

#include <postrider/outcome.hpp>
#include <postrider/runner/exec.hpp>

#include "base/assert.hpp"
#include "base/bounded_queue.hpp"
#include "base/utf8.hpp"
#include "runner/common/handler_process.hpp"
#include "runner/common/process_supervisor.hpp"
#include "runner/exec/error_message.hpp"
#include "runner/exec/exec_verdict.hpp"
#include "runner/exec/result_line.hpp"
#include "values/event_line.hpp"

namespace postrider {
namespace {

constexpr std::uint64_t least_open_files = 16;

std::vector<runner::ResourceLimit> limits_of(const ExecOptions& options) {
  std::vector<runner::ResourceLimit> limits;
  const auto add = [&](int resource, std::uint64_t most) {
    if (most != 0) limits.push_back({resource, most});
  };
  add(RLIMIT_NOFILE, options.most_open_files);
  add(RLIMIT_NPROC, options.most_processes);
  add(RLIMIT_AS, options.most_memory_bytes);
  return limits;
}

std::string mark_of(const Task& task) {
  return "POSTRIDER_DISPATCH_ID=" + task.dispatch_id.value().to_string();
}

/// In front of everything else, where it is found quickly in /proc.
std::vector<std::string> environment_of(const Task& task) {
  const auto& job = task.job;
  std::vector<std::string> environment{
      mark_of(task),
      "POSTRIDER_DELIVERY_ID=" + job.id().value().to_string(),
      "POSTRIDER_EVENT_ID=" + event_id_text(task),
      "POSTRIDER_JOB=" + job.job,
      "POSTRIDER_QUEUE=" + job.queue,
      std::string("POSTRIDER_LAST_ATTEMPT=") + (job.last_attempt() ? "true" : "false"),
      fmt::format("POSTRIDER_RESULT_FD={}", runner::result_descriptor)};
  if (!task.checkpoint.empty()) environment.push_back("POSTRIDER_CHECKPOINT=" + task.checkpoint);
  if (const auto& receipt = task.receipt) {
    environment.insert(environment.end(), {"POSTRIDER_CONSUMER=" + receipt->consumer,
                                           "POSTRIDER_SOURCE=" + receipt->source,
                                           "POSTRIDER_CONTENT_HASH=" + receipt->content_hash});
  }
  if (const auto& store = task.store) {
    environment.insert(environment.end(), {"POSTRIDER_STORE_NAME=" + store->name,
                                           "POSTRIDER_STORE_SCHEMA=" + store->schema,
                                           "POSTRIDER_STORE_PREFIX=" + store->prefix});
  }
  return environment;
}

bool is_variable_name(std::string_view name) {
  return !name.empty() && name.find_first_of(std::string_view("=\0", 2)) == std::string_view::npos;
}

bool holds_nul(std::string_view text) {
  return text.find('\0') != std::string_view::npos;
}

std::uint64_t descriptors_allowed() {
  struct rlimit limit {};
  getrlimit(RLIMIT_NOFILE, &limit);
  return limit.rlim_cur;
}

/// Shows the last output of an attempt. Lines stay lines; nothing else may steer a terminal.
std::string shown_output(const runner::ProcessEnd& end) {
  auto text = fmt::format("postrider: {}: last {} of {} bytes of output:\n", end.label,
                          end.last_output.size(), end.output_bytes);
  std::string_view rest = end.last_output;
  while (!rest.empty()) {
    const auto line = rest.substr(0, rest.find('\n'));
    text += "  " + clean_text(line, line.size()) + "\n";
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  }
  return text;
}

bool is_done(const AttemptEnd& end) {
  const auto* const outcome = std::get_if<JobOutcome>(&end);
  return outcome != nullptr && outcome->kind == JobOutcome::Kind::done;
}

std::size_t kept_output_bytes(const ExecOptions& options) {
  if (options.output == ExecOutput::tail) return options.tail_bytes;
  if (options.keep_errors) return ErrorText::max_stack_bytes;
  return options.excerpts ? max_excerpt_bytes : 0;
}

void add_output_as_error(std::string_view output, AttemptEnd& verdict) {
  auto* const outcome = std::get_if<JobOutcome>(&verdict);
  if (outcome == nullptr || is_done(verdict)) return;
  output = output.substr(0, output.find_last_not_of(" \t\r\n") + 1);
  const auto message = runner::error_message_in(output);
  outcome->error = ErrorText::of("", message, message == output ? "" : output);
}

/// The end of the output, because that is where a stack trace is.
std::string excerpt_of(const runner::ProcessEnd& end, const AttemptEnd& verdict) {
  const auto* const outcome = std::get_if<JobOutcome>(&verdict);
  if (outcome != nullptr && outcome->kind != JobOutcome::Kind::retry &&
      outcome->kind != JobOutcome::Kind::fail)
    return {};
  const auto& output = end.last_output;
  return output.substr(output.size() - std::min(output.size(), max_excerpt_bytes));
}

class ExecRunner final : public JobRunner {
 public:
  explicit ExecRunner(ExecOptions options)
      : options_(std::move(options)),
        environment_(runner::handler_environment(options_.environment, options_.withheld)),
        limits_(limits_of(options_)),
        reports_(options_.slots),
        supervisor_({options_.slots, runner::most_result_line_bytes, kept_output_bytes(options_),
                     options_.cgroup_folder},
                    [this](const DispatchId& dispatch, const runner::ProcessEnd& end) {
                      on_end(dispatch, end);
                    }) {}

  JobRunnerTraits traits() const override { return {"exec", options_.slots, false, true}; }

  /// The command gets the name of the job and knows itself what it can do.
  Result<void> check_job(std::string_view) const override { return {}; }

  void start(Task task) override {
    const auto open = ++open_;
    POSTRIDER_ASSERT(open <= options_.slots);
    if (!task.event || !task.malformed.empty()) {
      return report(task.dispatch_id, JobOutcome::fail(job_code::undecodable, task.malformed));
    }
    auto line = task_line(task);
    if (!line) {
      return report(task.dispatch_id,
                    JobOutcome::fail(job_code::undecodable, line.error().message));
    }
    if (holds_nul(task.checkpoint)) {
      return report(task.dispatch_id,
                    JobOutcome::fail(job_code::undecodable,
                                     "The checkpoint contains a NUL byte, which cannot be passed "
                                     "in an environment variable."));
    }
    start_command(task, std::move(line).value());
  }

  void request_stop(const DispatchId& dispatch) override { supervisor_.request_stop(dispatch); }
  void kill(const DispatchId& dispatch) override { supervisor_.kill(dispatch); }

  std::vector<RunnerReport> poll(Deadline deadline) override {
    auto reports = reports_.pop_all(deadline.remaining());
    open_ -= reports.size();
    return reports;
  }
  void wake() noexcept override { reports_.interrupt(); }
  void close() override { supervisor_.close(); }

 private:
  void start_command(const Task& task, std::string line) {
    runner::ProcessRequest request;
    request.id = task.dispatch_id;
    request.command.program = runner::find_program(options_.command.front());
    if (request.command.program.empty()) {
      return report(task.dispatch_id,
                    JobOutcome::retry(runner::cannot_start_code,
                                      "The program is not in PATH; install it or give its path."),
                    EndCause::handler_unavailable);
    }
    request.command.arguments = options_.command;
    request.command.environment = environment_of(task);
    for (const auto& variable : environment_) {
      if (!task.store || !variable.starts_with("POSTRIDER_STORE_NAME="))
        request.command.environment.push_back(variable);
    }
    request.command.limits = limits_;
    request.command.inherit_output = options_.output == ExecOutput::inherit;
    request.input = std::move(line);
    request.mark = mark_of(task);
    request.label = fmt::format("job {} {}", task.job.job, task.job.id().value().to_string());
    supervisor_.start(std::move(request));
  }

  /// By the supervising thread.
  void on_end(const DispatchId& dispatch, const runner::ProcessEnd& end) {
    auto verdict = runner::judge_exec(end, options_.retry_all);
    if (options_.output == ExecOutput::tail && end.output_bytes > 0 && !is_done(verdict)) {
      runner::write_to_standard_error(shown_output(end));
    }
    if (options_.keep_errors) add_output_as_error(end.last_output, verdict);
    auto excerpt = options_.excerpts ? excerpt_of(end, verdict) : std::string();
    report(dispatch, std::move(verdict), runner::cause_of_exec(end), std::move(excerpt));
  }

  void report(const DispatchId& dispatch, AttemptEnd end, EndCause cause = EndCause::job,
              std::string excerpt = {}) {
    std::vector<RunnerReport> reports;
    reports.push_back({dispatch, std::move(end), cause, std::move(excerpt)});
    reports_.push(std::move(reports));
  }

  const ExecOptions options_;
  const std::vector<std::string> environment_;
  const std::vector<runner::ResourceLimit> limits_;
  std::atomic<std::size_t> open_{0};  ///< started, and their ends not taken by `poll`
  BoundedQueue<RunnerReport> reports_;
  runner::ProcessSupervisor supervisor_;  // ends before what it uses
};

void check_command(const ExecOptions& options, std::vector<std::string>& faults) {
  if (options.command.empty() || options.command.front().empty()) {
    faults.emplace_back("command is empty; give a program.");
  }
  if (std::any_of(options.command.begin(), options.command.end(), holds_nul)) {
    faults.emplace_back("command contains a NUL byte; remove it.");
  }
  for (const auto& [name, value] : options.environment) {
    if (!is_variable_name(name) || holds_nul(value)) {
      faults.emplace_back("environment has an invalid variable name or value; correct it.");
    }
  }
}

void check_slots(const ExecOptions& options, std::vector<std::string>& faults) {
  if (options.slots < 1 || options.slots > ExecOptions::most_slots) {
    faults.push_back(
        fmt::format("slots is {}; it must be 1 to {}.", options.slots, ExecOptions::most_slots));
    return;
  }
  const auto needed = options.slots * runner::descriptors_per_child;
  const auto allowed = descriptors_allowed();
  if (needed >= allowed) {
    faults.push_back(
        fmt::format("{} slots need {} open files, and {} are allowed; raise the limit (ulimit -n) "
                    "or lower slots.",
                    options.slots, needed, allowed));
  }
}

void check_bounds(const ExecOptions& options, std::vector<std::string>& faults) {
  if (options.tail_bytes < 1 || options.tail_bytes > ExecOptions::most_tail_bytes) {
    faults.push_back(fmt::format("tail_bytes is {}; it must be 1 to {}.", options.tail_bytes,
                                 ExecOptions::most_tail_bytes));
  }
  if (options.most_open_files != 0 && options.most_open_files < least_open_files) {
    faults.push_back(fmt::format("most_open_files is {}; it must be 0 or at least {}.",
                                 options.most_open_files, least_open_files));
  }
}

}  // namespace

std::string_view to_string(ExecOutput output) noexcept {
  constexpr std::array<std::string_view, 3> words{"discard", "tail", "inherit"};
  return words.at(static_cast<std::size_t>(output));
}

std::optional<ExecOutput> parse_exec_output(std::string_view text) noexcept {
  for (const auto output : {ExecOutput::discard, ExecOutput::tail, ExecOutput::inherit}) {
    if (text == to_string(output)) return output;
  }
  return std::nullopt;
}

std::vector<std::string> validate(const ExecOptions& options) {
  std::vector<std::string> faults;
  check_command(options, faults);
  check_slots(options, faults);
  check_bounds(options, faults);
  return faults;
}

Result<void> check_program(const ExecOptions& options) {
  const auto& name = options.command.front();
  const auto path = runner::find_program(name);
  if (runner::is_executable(path)) return {};
  const std::string_view fault = path.empty() ? "is not in PATH. Install it, or give its path"
                                 : access(path.c_str(), F_OK) != 0
                                     ? "does not exist. Check its path and the working directory"
                                     : "is not an executable file. Check its permissions";
  return Error{ErrorCode::config_invalid, Disposition::stop,
               fmt::format("the program '{}' {}.", clean_text(name, name.size()), fault), "exec",
               ""};
}

std::unique_ptr<JobRunner> make_exec_runner(ExecOptions options) {
  return std::make_unique<ExecRunner>(std::move(options));
}

}  // namespace postrider
