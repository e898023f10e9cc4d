// spdlog brings severities, the thread-safe sinks and the flushing. Its patterns do not escape, so
// a line arrives here complete and the pattern is the line itself.

#include "observe/log.hpp"

#include <spdlog/sinks/basic_file_sink.h>
#include <spdlog/spdlog.h>

#include <spdlog/sinks/null_sink.h>
#include "base/mutex.hpp"
#include "base/timestamp_text.hpp"
#include "observe/log_limiter.hpp"
#include "observe/lossy_sink.hpp"

namespace postrider::observe {
namespace {

spdlog::level::level_enum level_of(Severity severity) {
  switch (severity) {
    case Severity::debug:
      return spdlog::level::debug;
    case Severity::info:
      return spdlog::level::info;
    case Severity::warning:
      return spdlog::level::warn;
    case Severity::error:
      return spdlog::level::err;
  }
  return spdlog::level::err;
}

spdlog::sink_ptr sink_of(const LogOptions& options, const Clock& clock) {
  if (options.writer) return std::make_shared<spdlog::sinks::null_sink_st>();
  if (options.path.empty()) return make_lossy_sink(options.format, clock);
  return std::make_shared<spdlog::sinks::basic_file_sink_mt>(options.path);
}

template <class Value>
void add(Fields& fields, std::string_view name, const std::optional<Value>& value) {
  if (!value) return;
  if constexpr (std::is_integral_v<Value>) {
    fields.emplace_back(name, std::int64_t{*value});
  } else {
    fields.emplace_back(name, value->value().to_string());
  }
}

void add(Fields& fields, std::string_view name, const std::string& text) {
  if (!text.empty()) fields.emplace_back(name, text);
}

std::string route_field(const Fields& fields) {
  for (const auto& [name, value] : fields) {
    const auto* text = std::get_if<std::string>(&value);
    if (name == "route" && text != nullptr) return *text;
  }
  return {};
}

Fields storm_fields(const LogLimiter::Source& source) {
  Fields fields{{"of", source.first}};
  add(fields, "route", source.second);
  return fields;
}

}  // namespace

class Log::Engine {
 public:
  Engine(const LogOptions& options, const Clock& clock, spdlog::sink_ptr sink)
      : options_(options), clock_(&clock), logger_("postrider", std::move(sink)) {
    logger_.set_pattern("%v");
    logger_.set_level(level_of(options.level));
    logger_.flush_on(spdlog::level::trace);  // the last line before a crash is the one wanted
    logger_.set_error_handler([](const std::string&) {});
    if (options.burst > 0) limiter_.emplace(options.burst);
  }

  Engine(const Engine& process, std::string store)
      : Engine(process.options_, *process.clock_, process.logger_.sinks().front()) {
    options_.store = std::move(store);
    writing_ = process.writing_;
  }

  ~Engine() { end_storms(clock_->steady() + LogLimiter::window); }

  [[nodiscard]] bool is_enabled(Severity severity) const {
    return logger_.should_log(level_of(severity));
  }

  void write(Severity severity, std::string_view kind, const Fields& fields) {
    if (!is_enabled(severity)) return;
    end_storms(clock_->steady());
    if (severity < Severity::warning) return put(severity, kind, fields);
    const LogLimiter::Source source(kind, route_field(fields));
    const auto excess = count(source);
    if (excess == 0) put(severity, kind, fields);
    if (excess == 1) put(severity, "log_storm", storm_fields(source));
  }

  [[nodiscard]] Fields with_store(Fields fields) const {
    if (options_.store.empty()) return fields;
    for (auto& [name, value] : fields) {
      if (name == "store") name = "url";
    }
    fields.emplace(fields.begin(), "store", options_.store);
    return fields;
  }

 private:
  void put(Severity severity, std::string_view kind, const Fields& fields) {
    const auto line =
        format_line(options_.format, clock_->wall(), severity, kind, with_store(fields));
    if (!options_.writer) return logger_.log(level_of(severity), spdlog::string_view_t(line));
    const MutexLock lock(*writing_);
    try {
      options_.writer(severity, line);
    } catch (...) {  // The line is lost.
    }
  }

  void end_storms(Instant now) {
    for (const auto& [source, lines] : advance(now)) {
      auto fields = storm_fields(source);
      fields.emplace_back("lines", static_cast<std::int64_t>(lines));
      put(Severity::warning, "log_suppressed", fields);
    }
  }

  std::size_t count(const LogLimiter::Source& source) {
    const MutexLock lock(mutex_);
    return limiter_ ? limiter_->count(source) : 0;
  }

  LogLimiter::Counts advance(Instant now) {
    const MutexLock lock(mutex_);
    return limiter_ ? limiter_->advance(now) : LogLimiter::Counts();
  }

  LogOptions options_;
  std::shared_ptr<Mutex> writing_ = std::make_shared<Mutex>();
  const Clock* clock_;
  spdlog::logger logger_;
  Mutex mutex_;
  std::optional<LogLimiter> limiter_ POSTRIDER_GUARDED_BY(mutex_);
};

Log::Log(const LogOptions& options, const Clock& clock)
    : engine_(std::make_unique<Engine>(options, clock, sink_of(options, clock))) {}
Log::Log(const Log& process, std::string store)
    : engine_(std::make_unique<Engine>(*process.engine_, std::move(store))) {}
Log::~Log() = default;

bool Log::is_enabled(Severity severity) const {
  return engine_->is_enabled(severity);
}

void Log::write(Severity severity, std::string_view kind, const Fields& fields) {
  engine_->write(severity, kind, fields);
}

Fields Log::with_store(Fields fields) const {
  return engine_->with_store(std::move(fields));
}

Fields fields_of(const Notice& notice) {
  Fields fields;
  add(fields, "route", notice.route);
  add(fields, "job", notice.job);
  add(fields, "queue", notice.queue);
  add(fields, "schedule", notice.schedule);
  if (notice.slot_at) fields.emplace_back("slot_at", timestamp_text(*notice.slot_at));
  add(fields, "event_id", notice.event_id);
  if (notice.event_seq) fields.emplace_back("event_seq", std::to_string(notice.event_seq->value()));
  add(fields, "event_type", notice.event_type);
  add(fields, "delivery_id", notice.delivery_id);
  add(fields, "dispatch_id", notice.dispatch_id);
  if (notice.status) fields.emplace_back("status", std::string(to_string(*notice.status)));
  add(fields, "attempts", notice.attempts);
  if (notice.wait) fields.emplace_back("wait_ms", std::int64_t{notice.wait->count()});
  if (notice.partition) {
    fields.emplace_back("partition", std::int64_t{notice.partition->value()});
  }
  add(fields, "crashes", notice.crashes);
  add(fields, "rows", notice.rows);
  add(fields, "code", notice.code);
  add(fields, "detail", notice.detail);
  return fields;
}

void LogObserver::notice(const Notice& notice) {
  const auto severity = severity_of(notice.kind);
  if (log_->is_enabled(severity)) log_->write(severity, to_string(notice.kind), fields_of(notice));
}

}  // namespace postrider::observe
