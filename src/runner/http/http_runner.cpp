#include <algorithm>
#include <array>
#include <atomic>
#include <utility>

#include <fmt/format.h>

#include "base/assert.hpp"
#include "base/bounded_queue.hpp"
#include "base/http_fields.hpp"
#include "base/http_url.hpp"
#include "connectors/http/http_message.hpp"
#include "runner/common/http_runner.hpp"
#include "runner/http/http_exchange.hpp"
#include "values/event_line.hpp"

namespace postrider {
namespace {

bool is_ours(std::string_view name) {
  constexpr std::array ours{"host",       "content-length", "content-type", "transfer-encoding",
                            "connection", "user-agent",     "expect",       "idempotency-key"};
  const auto lower = lower_case(name);
  return lower.starts_with("postrider-") ||
         std::find(ours.begin(), ours.end(), lower) != ours.end();
}

/// A name comes from a row or a broker, and a line break in it must not start another header.
std::string field_value(const std::string& name) {
  return is_http_field_value(name) ? name : http::encoded_value(name);
}

runner::HttpSettings settings_of(const HttpRunnerOptions& options) {
  return {parse_http_url(options.url).value(), options.slots, options.connect_timeout,
          options.answer_timeout, options.ca_file};
}

class HttpRunner final : public JobRunner {
 public:
  explicit HttpRunner(HttpRunnerOptions options)
      : options_(std::move(options)),
        reports_(options_.slots),
        exchanges_(settings_of(options_), [this](std::vector<RunnerReport> reports) {
          reports_.push(std::move(reports));
        }) {}

  JobRunnerTraits traits() const override { return {"http", options_.slots, false, false}; }

  /// The endpoint gets the name of the job and knows itself what it can do.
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
    runner::HttpRequest request{task.dispatch_id, std::move(line).value()};
    add_headers(task, request);
    exchanges_.start(std::move(request));
  }

  void request_stop(const DispatchId& dispatch) override { exchanges_.stop(dispatch); }
  void kill(const DispatchId& dispatch) override { exchanges_.stop(dispatch); }

  std::vector<RunnerReport> poll(Deadline deadline) override {
    auto reports = reports_.pop_all(deadline.remaining());
    open_ -= reports.size();
    return reports;
  }
  void wake() noexcept override { reports_.interrupt(); }
  void close() override { exchanges_.close(); }

 private:
  /// The delivery is what stays the same over all attempts, so it is the key of their effect.
  void add_headers(const Task& task, runner::HttpRequest& request) const {
    for (const auto& [name, value] : options_.headers)
      request.add_header(name, value);
    const auto delivery = task.job.id().value().to_string();
    request.add_header("Content-Type", "application/json");
    request.add_header("Idempotency-Key", delivery);
    request.add_header("Postrider-Job", field_value(task.job.job));
    request.add_header("Postrider-Queue", field_value(task.job.queue));
    request.add_header("Postrider-Delivery-Id", delivery);
    request.add_header("Postrider-Event-Id", field_value(event_id_text(task)));
    request.add_header("Postrider-Dispatch-Id", task.dispatch_id.value().to_string());
    request.add_header("Postrider-Last-Attempt", task.job.last_attempt() ? "true" : "false");
    if (const auto& store = task.store) {
      request.add_header("Postrider-Store-Name", field_value(store->name));
      request.add_header("Postrider-Store-Schema", field_value(store->schema));
      request.add_header("Postrider-Store-Prefix", field_value(store->prefix));
    }
    if (const auto& receipt = task.receipt) {
      request.add_header("Postrider-Consumer", field_value(receipt->consumer));
      request.add_header("Postrider-Source", field_value(receipt->source));
      request.add_header("Postrider-Content-Hash", receipt->content_hash);
    }
  }

  void report(const DispatchId& dispatch, AttemptEnd end) {
    reports_.push({{dispatch, std::move(end), EndCause::job, {}}});
  }

  const HttpRunnerOptions options_;
  std::atomic<std::size_t> open_{0};  ///< started, and their ends not taken by `poll`
  BoundedQueue<RunnerReport> reports_;
  runner::HttpExchanges exchanges_;  // ends before what it uses
};

void check_headers(const HttpRunnerOptions& options, std::vector<std::string>& faults) {
  for (const auto& [name, value] : options.headers) {
    if (!is_http_token(name) || !is_http_field_value(value)) {
      faults.emplace_back("headers has a name or value that HTTP does not allow; correct it.");
    } else if (is_ours(name)) {
      faults.push_back(
          fmt::format("headers has {}, which is set for every request; remove it.", name));
    }
  }
}

void check_bounds(const HttpRunnerOptions& options, std::vector<std::string>& faults) {
  if (options.slots < 1 || options.slots > HttpRunnerOptions::most_slots) {
    faults.push_back(fmt::format("slots is {}; it must be 1 to {}.", options.slots,
                                 HttpRunnerOptions::most_slots));
  }
  if (options.connect_timeout < milliseconds(1) ||
      options.connect_timeout > HttpRunnerOptions::most_connect_timeout) {
    faults.push_back(fmt::format("connect_timeout is {} ms; it must be 1 ms to 5 minutes.",
                                 options.connect_timeout.count()));
  }
  if (options.answer_timeout < milliseconds::zero()) {
    faults.push_back(fmt::format("answer_timeout is {} ms; it must be 0 (none) or more.",
                                 options.answer_timeout.count()));
  }
}

}  // namespace

std::vector<std::string> validate(const HttpRunnerOptions& options) {
  std::vector<std::string> faults;
  if (const auto url = parse_http_url(options.url); !url) {
    faults.push_back(url.error().message);
  }
  check_bounds(options, faults);
  check_headers(options, faults);
  if (!options.ca_file.empty() && !runner::is_ca_file(options.ca_file)) {
    faults.emplace_back("ca_file cannot be used; check that it is a readable PEM file.");
  }
  return faults;
}

std::unique_ptr<JobRunner> make_http_runner(HttpRunnerOptions options) {
  return std::make_unique<HttpRunner>(std::move(options));
}

}  // namespace postrider
