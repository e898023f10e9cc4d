// `postrider receive`: a `Receiver` whose handler is a command, an endpoint, a long-lived process
// or the orchestrator of declared sagas.

#include <unistd.h>

#include <algorithm>
#include <csignal>

#include <fmt/format.h>

#include <postrider/receiver.hpp>
#include <postrider/saga/received.hpp>

#include "base/try.hpp"
#include "cli/session.hpp"
#include "daemon/handler_choice.hpp"
#include "daemon/hardening.hpp"
#include "daemon/monitor.hpp"
#include "daemon/start_check.hpp"
#include "features/inbox/commands.hpp"
#include "features/relay/hosted_relay.hpp"
#include "receive/message_dispatcher.hpp"
#include "receive/webhook_consumer.hpp"
#include "runtime/assembly/runtime.hpp"
#include "runtime/assembly/sources.hpp"
#include "runtime/monitoring/logging.hpp"
#include "runtime/monitoring/telemetry.hpp"
#include "runtime/routes/destinations.hpp"
#include "store/common/step_record.hpp"
#include "store/common/usable_schema.hpp"
#include "tables/table_check.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

std::vector<config::Override> receive_overrides(const Call<ReceiveCommandOptions>& options) {
  auto overrides = handler_overrides(options.flags);
  const auto add = [&](const char* key, const std::string& value, const char* option) {
    if (!value.empty()) overrides.push_back({key, value, option});
  };
  const auto& given = options.flags;
  add("receive.from", given.from, "--from");
  add("receive.from_queue", given.from_queue, "--from-queue");
  add("receive.group", given.group, "--group");
  add("receive.listen", given.listen, "--listen");
  add("receive.consumer", given.consumer, "--consumer");
  add("receive.renamed_from", given.renamed_from, "--renamed-from");
  add("receive.source", given.source, "--source");
  add("receive.timeout", given.timeout, "--timeout");
  add("receive.retry_delays", given.retry_delays, "--retry-delays");
  add("receive.id_from", given.id_from, "--id-from");
  add("receive.type_from", given.type_from, "--type-from");
  add("receive.key_from", given.key_from, "--key-from");
  add("receive.share_transactions", given.share_transactions, "--share-transactions");
  if (given.prefetch) add("receive.prefetch", std::to_string(*given.prefetch), "--prefetch");
  if (given.concurrency)
    add("receive.concurrency", std::to_string(*given.concurrency), "--concurrency");
  return overrides;
}

Result<void> check_receive_settings(const config::ReceiveSettings& settings) {
  if (settings.consumer.empty()) {
    return admin::config_error(
        "the consumer has no name. Specify --consumer NAME, and use the same name for all its "
        "processes.");
  }
  if (settings.from.empty() == settings.listen.empty())
    return admin::config_error("specify either --from URL or --listen ADDRESS:PORT, but not both.");
  if (!settings.listen.empty() && settings.webhook_secrets.empty()) {
    return admin::config_error(
        "--listen accepts only signed webhooks. Set receive.webhook_secrets, or "
        "POSTRIDER_RECEIVE_WEBHOOK_SECRETS.");
  }
  return {};
}

/// Other databases cannot refuse a handler's commit, which would store the receipts of its group.
Result<void> check_sharing(const Session& session) {
  if (session.settings().receive.share_transactions.empty() ||
      tables_of(session).dialect() == SqlDialect::postgres) {
    return {};
  }
  return admin::config_error(
      "sharing transactions needs PostgreSQL. Remove --share-transactions or "
      "receive.share_transactions.");
}

using runtime::MessageSource;

Result<MessageSource> open_webhook_source(const config::ReceiveSettings& settings) {
  const auto address = POSTRIDER_TRY(admin::parse_listen_address(settings.listen));
  auto keys = WebhookKeys::parse(settings.webhook_secrets);
  if (!keys) return admin::config_error("receive.webhook_secrets: " + keys.error().message);
  auto listener = POSTRIDER_TRY(receive::listen_for_webhooks(
      {address, settings.certificate_file, settings.key_file}, std::move(keys).value()));
  return MessageSource{listener.url, std::move(listener.consumer)};
}

/// The orchestrator has receipts of its own, so a repeated message changes nothing.
receive::DeliveryHandler saga_feeder(const std::shared_ptr<const Sagas>& sagas,
                                     const Session& session) {
  const std::shared_ptr<Database> store = session.backend().database();
  return [sagas, store, &session](const receive::Delivery& delivery) -> Result<JobOutcome> {
    const auto message = saga_message(delivery.event);
    const auto applied =
        store->transact(session.deadline(), [&](const SagaTransaction& open) -> Result<void> {
          POSTRIDER_TRY(sagas->handle(open, message));
          return {};
        });
    if (!applied) return applied.error();
    return JobOutcome::done();
  };
}

/// One run of the receive command, from the open session on.
class ReceiveRun {
 public:
  ReceiveRun(const Call<ReceiveCommandOptions>& options, const Session& session,
             StopSignals& signals, HostedRelay& relay, const Console& console)
      : options_(options),
        session_(session),
        settings_(session.settings()),
        signals_(signals),
        relay_(relay),
        log_(runtime::log_options(settings_, settings_.log_level, console.errors_are_terminal()),
             system_clock()),
        monitor_(settings_.metrics, settings_.store_name),
        runtime_(session, {log_, monitor_.metrics(), monitor_.health()}),
        dispatcher_({settings_.receive.retry_delays, settings_.receive.timeout,
                     settings_.worker.kill_grace, settings_.worker.grace,
                     [] { ::kill(::getpid(), SIGTERM); }, settings_.receive.share_transactions},
                    runtime_.observer()) {}

  Result<void> run() {
    auto receiver = POSTRIDER_TRY(runtime::receiver_options(settings_));
    const auto check = [this](const Session&) {
      const auto checked = check_version();
      return checked ? check_inbox() : checked;
    };
    POSTRIDER_TRY(start_.begin(session_, check));
    auto source =
        POSTRIDER_TRY(settings_.receive.listen.empty() ? runtime::open_rotating_source(settings_)
                                                       : open_webhook_source(settings_.receive));
    auto ready = options_.flags.sagas.empty() ? start_handler(receiver.concurrency) : load_sagas();
    if (ready) ready = monitor_.start(settings_.metrics.worker_listen, settings_);
    if (!ready) return ready;
    return receive_until_stopped(receiver, std::move(source));
  }

 private:
  /// A receiver needs only the inbox, so `check_inbox` decides if the steps cannot be read.
  Result<void> check_version() const {
    auto tables = tables_of(session_);
    const auto records = tables.select(
        "migration_records", {},
        +[](store::StepRecord& row) { return std::tie(row.number, row.name); });
    if (records) POSTRIDER_TRY(check_tables_may_run(tables));
    if (records) return store::check_oldest_versions(*records);
    if (runtime::may_come_back(records.error())) return records.error();
    if (records.error().code != ErrorCode::schema_mismatch) return {};
    auto checked = session_.backend().store()->check_schema(session_.deadline());
    if (checked || checked.error().native_code != store::tables_are_elsewhere) return {};
    return checked;
  }

  Result<void> check_inbox() const {
    InboxFilter one;
    one.consumer = settings_.receive.consumer;
    one.limit = 1;
    const auto listed = session_.backend().inbox_operations()->list(one, session_.deadline());
    if (!listed && listed.error().disposition != Disposition::reject) return listed.error();
    return {};
  }

  Result<void> load_sagas() {
    auto loaded = POSTRIDER_TRY(runtime::load_orchestrator(options_.flags.sagas));
    make_handler_ = [this, sagas = loaded] { return saga_feeder(sagas, session_); };
    handler_name_ = std::string("sagas");
    return {};
  }

  /// A handler behind --stdio may lower `concurrency`.
  Result<void> start_handler(std::size_t& concurrency) {
    auto choice =
        POSTRIDER_TRY(choose_handler(options_.flags, session_, attempts_, log_, signals_));
    choice.slots = concurrency;
    choice.stdio_options.slots = settings_.receive.concurrency;
    choice.stdio_options.max_requested_slots = concurrency;
    const auto runner = POSTRIDER_TRY(registry::find_runner(choice));
    concurrency = POSTRIDER_TRY(dispatcher_.open(runner));
    if (!choice.exec.empty()) attempts_.start(dispatcher_);
    make_handler_ = [this]() -> receive::DeliveryHandler {
      return [this](const receive::Delivery& delivery) { return dispatcher_.handle(delivery); };
    };
    handler_name_ = registry::runner_name(choice);
    return {};
  }

  Result<void> run_with_database() {
    const bool reached = POSTRIDER_TRY(start_.finish(session_, log_, monitor_.health(), signals_));
    return reached ? runtime_.run() : Result<void>();
  }

  Result<void> receive_until_stopped(const ReceiverOptions& options, MessageSource source) {
    runtime_.add_receiver({options, std::move(source.consumer), make_handler_,
                           [this] { return dispatcher_.is_unavailable(); },
                           [this] { return dispatcher_.stuck_handlers(); }});
    const auto stop = [&] {
      monitor_.stopping();
      runtime_.request_stop();
      dispatcher_.shut_down();
    };
    signals_.on_stop(stop, stop);
    signals_.on_reload([&] {
      if (relay_.is_wanted()) return relay_.reload();
      log_.write(
          Severity::info, "reload_ignored",
          {{"detail", "a receiver does not reload; restart it to apply a new configuration"}});
    });
    log_.write(Severity::info, "receiver_started",
               {{"consumer", options.consumer},
                {"store", session_.backend().shown_url},
                {"from", source.shown},
                {"concurrency", static_cast<std::int64_t>(options.concurrency)},
                {"runner", handler_name_},
                {"metrics", monitor_.url()}});
    log_exposure(session_, log_);
    auto ended = relay_.start_with(runtime_);
    if (ended) ended = run_with_database();
    signals_.forget();
    const auto& counts = runtime_.report().receiver;
    log_.write(Severity::info, "receiver_stopped",
               {{"processed", static_cast<std::int64_t>(counts.processed)},
                {"duplicates", static_cast<std::int64_t>(counts.duplicates)},
                {"failed", static_cast<std::int64_t>(counts.failed)}});
    if (auto failure = dispatcher_.failure(); failure && ended) return *std::move(failure);
    return ended;
  }

  const Call<ReceiveCommandOptions>& options_;
  const Session& session_;
  const config::Settings& settings_;
  StopSignals& signals_;
  HostedRelay& relay_;
  observe::Log log_;
  Monitor monitor_;
  StartCheck start_;
  runtime::Runtime runtime_;
  receive::MessageDispatcher dispatcher_;
  AttemptServer attempts_;  // ends before the dispatcher that it calls
  std::function<receive::DeliveryHandler()> make_handler_;
  std::string handler_name_;
};

}  // namespace

CommandResult run_receive(const Call<ReceiveCommandOptions>& options, Console& console) {
  // Signals that are meant for a relay or a log rotation must not end running handlers.
  std::signal(SIGUSR1, SIG_IGN);
  std::signal(SIGUSR2, SIG_IGN);
  StopSignals signals(true);
  Session session(options.database);
  POSTRIDER_TRY(session.open(Needs::store_and_receiver, console, receive_overrides(options)));
  for (const auto& usable :
       {check_receive_settings(session.settings().receive), check_sharing(session),
        harden_process(session), runtime::check_telemetry(session.settings())}) {
    POSTRIDER_TRY(about("configuration", usable));
  }
  HostedRelay relay;
  POSTRIDER_TRY(relay.open(options.database, options.flags, console));
  const CliResult<void> ended = ReceiveRun(options, session, signals, relay, console).run();
  return relay.stop(console.report(ended));
}

}  // namespace postrider::cli
