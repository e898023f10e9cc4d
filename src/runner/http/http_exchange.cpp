#include "runner/http/http_exchange.hpp"

#include <algorithm>
#include <csignal>
#include <map>
#include <optional>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/x509_vfy.h>

#include "base/mutex.hpp"
#include "connectors/http/http_client.hpp"
#include "connectors/http/http_errors.hpp"
#include "connectors/http/http_options.hpp"
#include "runner/http/http_verdict.hpp"

namespace postrider::runner {
namespace {

/// The status decides the job. The body is read for its result, and so that the connection can be
/// reused. It normally comes with the status, and is not worth a long wait.
constexpr milliseconds body_timeout{100};
/// A request that meets a connection which the server is just closing costs the job an attempt.
/// Common application servers close idle connections after 2 to 5 seconds, so we give up first.
constexpr std::chrono::seconds max_idle{1};

http::RequestSettings request_settings(const HttpSettings& settings) {
  HttpOptions options;
  options.connections = settings.connections;
  options.connect_timeout = settings.connect_timeout;
  options.ca_file = settings.ca_file;
  // A job endpoint is the operator's own service, which usually has a private address.
  auto made = http::trusted_endpoint_settings(std::move(options), settings.url.authority());
  if (settings.answer_timeout > milliseconds::zero()) made.header_timeout = settings.answer_timeout;
  made.body_timeout = body_timeout;
  made.max_body_bytes = JobOutcome::max_result_bytes;
  made.max_idle = max_idle;
  return made;
}

bool has_status(const http::Response& response) {
  return !response.fault && response.answer.has_all_headers();
}

HttpFault fault_of(const http::Response& response) {
  const auto& row = http::find_error(response.native_code);
  if (row.fault == http::Fault::silent) return HttpFault::http_timeout;
  if (!response.sent) {
    return row.word.starts_with("tls_") ? HttpFault::tls_failed : HttpFault::unavailable;
  }
  return row.fault == http::Fault::bad_answer ? HttpFault::bad_answer : HttpFault::connection_lost;
}

bool has_whole_body(const http::Response& response) {
  return response.native_code == CURLE_OK && !response.answer.truncated();
}

bool is_html_page(const http::Response& response) {
  return response.answer.is_html_page(has_whole_body(response));
}

/// A body that is JSON is the job's result. Endpoints answer "OK" and the like, so only a body that
/// begins like an object or an array counts as a dropped result.
JobOutcome success_of(const http::Response& response) {
  if (is_html_page(response)) {
    return JobOutcome::retry("html_page",
                             "The endpoint answered with an HTML page, such as a login or error "
                             "page. A handler must answer with no body, with text or with JSON.");
  }
  const auto& body = response.answer.body();
  const bool is_whole = has_whole_body(response);
  auto outcome = JobOutcome::done_with(is_whole ? std::string_view(body) : std::string_view());
  if (response.answer.truncated()) outcome.code = job_code::result_too_large;
  if (!body.starts_with('{') && !body.starts_with('[')) outcome.code.clear();
  return outcome;
}

/// The detail names only host and port, because the path and the query may hold a secret.
AttemptEnd end_of(const http::Response& response, std::string_view authority) {
  if (has_status(response)) {
    if (response.status / 100 == 2) return success_of(response);
    return judge_http(response.status, response.answer.retry_after(), system_clock().wall());
  }
  const auto fault = fault_of(response);
  std::string_view cause = http::find_error(response.native_code).sentence;
  if (response.sent && fault == HttpFault::http_timeout) cause = "it did not respond in time.";
  if (fault == HttpFault::connection_lost) cause = "the connection closed before the response.";
  return JobOutcome::retry(to_string(fault), fmt::format("{}: {}", authority, cause));
}

EndCause cause_of(const http::Response& response) {
  if (has_status(response)) return cause_of_status(response.status, response.answer.retry_after());
  if (!response.sent) return EndCause::handler_unavailable;
  return fault_of(response) == HttpFault::connection_lost ? EndCause::handler_suspect
                                                          : EndCause::job;
}

}  // namespace

void HttpRequest::add_header(std::string_view name, std::string_view value) {
  constexpr std::size_t usual_lines = 16;
  header_lines.reserve(usual_lines);
  auto& line = header_lines.emplace_back();
  line.reserve(name.size() + 2 + value.size());
  line.append(name).append(value.empty() ? ";" : ": ").append(value);
}

/// Other threads leave commands in a list. Only the thread of this class touches the client, except
/// to wake it.
class HttpExchanges::Impl {
 public:
  Impl(const HttpSettings& settings, OnEnd on_end)
      : url_(fmt::format("{}://{}{}", settings.url.tls ? "https" : "http", settings.url.authority(),
                         settings.url.target)),
        on_end_(std::move(on_end)),
        client_(request_settings(settings)),
        thread_([this] { run(); }) {}
  ~Impl() { close(); }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  void start(HttpRequest request) {
    const auto id = request.id;
    if (!post(std::move(request)))
      on_end_({{id, Interrupted{.may_have_begun = false}, EndCause::job, {}}});
  }

  void stop(const DispatchId& id) { (void)post(id); }

  void close() {
    {
      const MutexLock lock(mutex_);
      is_closed_ = true;
    }
    client_.wake();
    const MutexLock lock(close_mutex_);
    if (thread_.joinable()) thread_.join();
  }

 private:
  /// A request to start, or the id of one to stop. The worker's slots bound their number.
  using Command = std::variant<HttpRequest, DispatchId>;

  /// Returns false after `close`.
  bool post(Command command) {
    const MutexLock lock(mutex_);
    if (is_closed_) return false;
    if (commands_.empty()) client_.wake();
    commands_.push_back(std::move(command));
    return true;
  }

  void run() {
    sigset_t every;
    sigfillset(&every);
    pthread_sigmask(SIG_SETMASK, &every, nullptr);
    while (run_commands()) {
      report_finished();
      for (const auto& response : client_.collect(std::chrono::minutes(1)))
        finish(response.attempt, end_of(response, client_.settings().authority), cause_of(response),
               response.status >= 300 || is_html_page(response) ? response.answer.excerpt() : "");
      report_finished();
    }
    while (!running_.empty())
      cancel(running_.begin()->first);
    report_finished();
    client_.disconnect();
  }

  /// Returns false after `close`.
  bool run_commands() {
    std::vector<Command> commands;
    bool is_open = false;
    {
      const MutexLock lock(mutex_);
      commands.swap(commands_);
      is_open = !is_closed_;
    }
    for (auto& command : commands) {
      if (auto* const request = std::get_if<HttpRequest>(&command)) {
        begin(std::move(*request));
        continue;
      }
      const auto found = std::find_if(running_.begin(), running_.end(), [&](const auto& entry) {
        return entry.second == std::get<DispatchId>(command);
      });
      if (found != running_.end()) cancel(found->first);
    }
    return is_open;
  }

  void begin(HttpRequest request) {
    const AttemptId attempt{++attempts_};
    running_.emplace(attempt, request.id);
    auto& lines = request.header_lines;
    // A name without a value removes a header that libcurl would add.
    lines.insert(lines.end(), {"User-Agent: postrider", "Expect:", "Accept:"});
    client_.begin({attempt, url_, std::move(lines),
                   std::make_shared<const std::string>(std::move(request.body)), std::nullopt});
  }

  /// A job whose status has already arrived keeps its result.
  void cancel(AttemptId attempt) {
    const auto response = client_.cancel(attempt);
    finish(attempt, response && has_status(*response)
                        ? end_of(*response, client_.settings().authority)
                        : AttemptEnd(Interrupted{}));
  }

  void finish(AttemptId attempt, AttemptEnd end, EndCause cause = EndCause::job,
              std::string excerpt = {}) {
    if (auto* const outcome = std::get_if<JobOutcome>(&end); outcome != nullptr && !excerpt.empty())
      outcome->error = ErrorText::of("", excerpt);
    finished_.push_back(
        {running_.extract(attempt).mapped(), std::move(end), cause, std::move(excerpt)});
  }

  /// Each call of `on_end_` wakes other threads, so requests that end together share one.
  void report_finished() {
    if (!finished_.empty()) on_end_(std::exchange(finished_, {}));
  }

  const std::string url_;
  const OnEnd on_end_;
  http::Client client_;
  std::map<AttemptId, DispatchId> running_;
  std::vector<RunnerReport> finished_;
  std::uint64_t attempts_ = 0;
  Mutex mutex_;
  std::vector<Command> commands_ POSTRIDER_GUARDED_BY(mutex_);
  bool is_closed_ POSTRIDER_GUARDED_BY(mutex_) = false;
  Mutex close_mutex_;
  std::thread thread_ POSTRIDER_GUARDED_BY(close_mutex_);
};

HttpExchanges::HttpExchanges(const HttpSettings& settings, OnEnd on_end)
    : impl_(std::make_unique<Impl>(settings, std::move(on_end))) {}

HttpExchanges::~HttpExchanges() = default;

void HttpExchanges::start(HttpRequest request) {
  impl_->start(std::move(request));
}

void HttpExchanges::stop(const DispatchId& id) {
  impl_->stop(id);
}

void HttpExchanges::close() {
  impl_->close();
}

bool is_ca_file(const std::string& path) {
  const std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> store(X509_STORE_new(),
                                                                      &X509_STORE_free);
  const bool is_loaded =
      store && X509_STORE_load_locations(store.get(), path.c_str(), nullptr) == 1;
  ERR_clear_error();
  return is_loaded;
}

}  // namespace postrider::runner
