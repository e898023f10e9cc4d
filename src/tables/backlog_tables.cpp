#include "tables/backlog_tables.hpp"

#include <algorithm>
#include <charconv>
#include <functional>
#include <iterator>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "store/common/durations_codec.hpp"
#include "store/common/event_row.hpp"
#include "store/sql/connection.hpp"
#include "store/sql/outbox/owed_events.hpp"
#include "store/sql/rows.hpp"
#include "values/owed_deliveries.hpp"

namespace postrider {
namespace {

using store::AnyQuery;
using store::Query;

constexpr std::size_t key_hash_digits = 8;

AnyQuery backlog_query(store::Session& session, std::string_view name) {
  const auto text = statement_text(session.sql_dialect(), name);
  return {session.prepare(name, text), text};
}

void read_policy_words(const std::string& delays, const std::string& on_failed,
                       const std::string& on_worker_death, StoredSubscriber& subscriber) {
  if (auto read = store::decode_durations(delays))
    subscriber.retry_delays = std::move(read).value();
  subscriber.on_failed = parse_on_failed(on_failed).value_or(OnFailed::halt);
  subscriber.on_worker_death = parse_on_worker_death(on_worker_death).value_or(OnWorkerDeath::fail);
}

BacklogFront read_front(const Query& row) {
  StoredSubscriber subscriber{row.text(0), row.text(1), row.text(2), row.integer(3) != 0};
  read_policy_words(row.text(4), row.text(7), row.text(8), subscriber);
  subscriber.timeout = milliseconds(row.integer(5));
  subscriber.timeout_limit = milliseconds(row.integer(6));
  subscriber.max_deaths = static_cast<int>(row.integer(9));
  subscriber.rebuilt_at = row.time(10).value_or(Timestamp());
  subscriber.history_at = row.time(11).value_or(Timestamp());
  subscriber.may_reserve = row.integer(12) != 0;
  return {std::move(subscriber), row.integer(14) != 0, {}, {}, row.time(13).value_or(Timestamp())};
}

Reservation read_reservation(const Query& row) {
  Reservation reservation{row.text(0), row.integer(1), row.integer(2), row.integer(3)};
  reservation.worker = store::id_in<WorkerId>(row, 4).value_or(WorkerId());
  const auto hashes = row.text(5);
  for (std::size_t at = 0; at + key_hash_digits <= hashes.size(); at += key_hash_digits) {
    const auto digits = std::string_view(hashes).substr(at, key_hash_digits);
    std::from_chars(digits.begin(), digits.end(), reservation.key_hashes.emplace_back(), 16);
  }
  reservation.reserved_at = row.time(6).value_or(Timestamp());
  return reservation;
}

/// After a restore, an event that is newer than the row of its bit has only reused the number.
OwedJob read_owed_job(const Query& row) {
  OwedJob job{row.integer(1)};
  job.created_at = row.time(5).value_or(Timestamp());
  if (row.is_null(2) || in_storable_years(job.created_at) > row.time(9).value_or(Timestamp::max()))
    return job;
  job.event_id = store::id_in<EventId>(row, 2).value_or(EventId());
  job.aggregate = store::aggregate_in(row, 3);
  job.available_at = row.time(6);
  job.routed_at = row.time(7);
  job.bytes = static_cast<std::size_t>(row.integer(8));
  job.has_row = row.integer(10) != 0;
  job.key_has_row = row.integer(11) != 0;
  return job;
}

store::ReadEvent read_whole_event(const Query& row) {
  return store::read_event({row.integer(0), row.text(1), row.optional_text(2), row.optional_text(3),
                            row.optional_integer(4), row.text(5), row.text(row.is_null(6) ? 7 : 6),
                            row.text(8), row.optional_text(9), row.time(10), row.time(11)});
}

/// Binds a field of many rows: as an array on PostgreSQL, and elsewhere that of one row.
template <class Row>
class RowBinder {
 public:
  RowBinder(AnyQuery& query, std::span<const Row> rows, bool as_arrays)
      : query_(query), rows_(rows), as_arrays_(as_arrays) {}

  template <class Get>
  void operator()(const char* name, Get get) const {
    if (!query_.has(name)) return;
    if (!as_arrays_) return bind(name, std::invoke(get, rows_.front()));
    std::vector<decltype(in_array(std::invoke(get, rows_.front())))> values;
    values.reserve(rows_.size());
    for (const auto& row : rows_)
      values.push_back(in_array(std::invoke(get, row)));
    if constexpr (std::is_same_v<decltype(values), std::vector<Uuid>>) {
      query_.bind_ids(name, values);
    } else {
      query_.bind_list(name, values);
    }
  }

 private:
  void bind(const char* name, const Uuid& id) const { query_.bind_id(name, id); }
  void bind(const char* name, const auto& value) const { query_.bind(name, value); }
  static std::int64_t in_array(Timestamp time) { return time.time_since_epoch().count(); }
  static auto in_array(const auto& value) { return value; }

  AnyQuery& query_;
  const std::span<const Row> rows_;
  const bool as_arrays_;
};

/// A row of outbox_owed, or a reservation, with the bits that stay.
void bind_block(const RowBinder<Reservation>& bind) {
  bind(":in_route", &Reservation::route);
  bind(":in_start", &Reservation::first_seq);
  bind(":in_bits", &Reservation::bits);
  bind(":in_rest", &Reservation::open_bits);
  bind(":in_hashes", [](const Reservation& each) {
    return fmt::format("{:08x}", fmt::join(each.key_hashes, ""));
  });
}

void bind_first_row(const RowBinder<FirstJobRow>& bind) {
  bind(":in_id", [](const FirstJobRow& row) { return row.id.value(); });
  bind(":in_route", &FirstJobRow::route);
  bind(":in_seq", &FirstJobRow::seq);
  bind(":in_status", [](const FirstJobRow& row) { return std::string(to_string(row.status)); });
  bind(":in_key", &FirstJobRow::serial_key);
  bind(":in_worker", [](const FirstJobRow& row) { return row.worker.value(); });
  bind(":in_dispatch", [](const FirstJobRow& row) { return row.dispatch_id.value(); });
  bind(":in_due", &FirstJobRow::available_at);
  bind(":in_began", &FirstJobRow::dispatched_at);
  bind(":in_timeout", &FirstJobRow::timeout_at);
}

/// The key is written as hexadecimal digits, so that nothing has to be escaped.
std::string first_row_json(const FirstJobRow& row) {
  const auto micros = [](Timestamp time) { return time.time_since_epoch().count(); };
  return fmt::format(R"(["{}",{},"{}","{:02x}","{}","{}",{},{},{}])", row.id.value().to_string(),
                     row.seq, to_string(row.status),
                     fmt::join(std::as_bytes(std::span(row.serial_key)), ""),
                     row.worker.value().to_string(), row.dispatch_id.value().to_string(),
                     micros(row.available_at), micros(row.dispatched_at), micros(row.timeout_at));
}

Reservation without_hashes(const Reservation& reservation) {
  return {reservation.route, reservation.first_seq, reservation.bits, reservation.open_bits};
}

class SqlBacklogTransaction final : public BacklogTransaction {
 public:
  explicit SqlBacklogTransaction(store::Session& session) : session_(session) {}

  // The order of the reads matters. A job leaves its reservation only together with its bit, so
  // one that is no longer seen there has finished, or has a row that a later read sees.
  Result<std::vector<BacklogFront>> lock_fronts(const std::vector<std::string>& routes,
                                                const WorkerId& worker,
                                                std::size_t window) override {
    auto locked = query("backlog_lock_ready");
    locked.bind_list(":routes", routes).bind_id(":worker", worker.value()).queue(store::Then::more);
    auto reservations = query("backlog_reservations");
    reservations.bind_list(":routes", routes).queue(store::Then::more);
    std::optional<AnyQuery> jobs;
    if (is_postgres()) {
      jobs.emplace(query("backlog_front")).bind_list(":routes", routes);
      jobs->bind(":window", static_cast<std::int64_t>(window)).queue(store::Then::more);
    }
    auto fronts = POSTRIDER_TRY(locked.all(read_front));
    POSTRIDER_TRY(add_reservations(reservations, fronts));
    if (!jobs) {
      POSTRIDER_TRY(read_fronts(fronts, window));
      return fronts;
    }
    while (jobs->next()) {
      if (auto* const front = find(fronts, jobs->text(0)))
        front->jobs.push_back(read_owed_job(*jobs));
    }
    POSTRIDER_TRY(jobs->result());
    for (auto& front : fronts)
      std::ranges::sort(front.jobs, {}, &OwedJob::seq);
    return fronts;
  }

  Result<std::vector<BacklogFront>> lock_subscribers() override {
    auto fronts = POSTRIDER_TRY(query("backlog_lock_all").all(read_front));
    if (fronts.empty()) return fronts;
    auto reservations = query("backlog_reservations");
    POSTRIDER_TRY(add_reservations(reservations.bind_list(":routes", routes_of(fronts)), fronts));
    return fronts;
  }

  Result<std::vector<Reservation>> lock_reservations(std::span<const Reservation> keys) override {
    std::vector<Reservation> blocks;
    std::ranges::transform(keys, std::back_inserter(blocks), without_hashes);
    std::vector<Reservation> found;
    const auto read = [&](Query& rows, std::size_t /*run*/) {
      while (rows.next())
        found.push_back(read_reservation(rows));
      return rows.result();
    };
    POSTRIDER_TRY(run_all(runs_of(blocks), read, [&](std::size_t run) {
      return bound("backlog_lock_reservations", blocks, run, bind_block);
    }));
    return found;
  }

  Result<std::optional<BacklogFront>> read_jobs(const std::string& route,
                                                const std::vector<std::int64_t>& seqs) override {
    auto subscribers = query("backlog_subscribers");
    subscribers.queue(store::Then::more);
    auto jobs = jobs_query(route, seqs);
    jobs.queue(store::Then::more);
    auto fronts = POSTRIDER_TRY(subscribers.all(read_front));
    auto* const front = find(fronts, route);
    if (front == nullptr) return std::optional<BacklogFront>();
    POSTRIDER_TRY(add_jobs(jobs, seqs, *front));
    return std::optional(std::move(*front));
  }

  Result<void> write(const BacklogChanges& changes) override {
    POSTRIDER_TRY(count_fetch(changes));
    for (std::size_t run = 0; run < runs_of(changes.added); ++run) {
      auto insert = bound("backlog_reserve", changes.added, run, bind_block);
      insert.bind_id(":worker", changes.added[run].worker.value());
      POSTRIDER_TRY(insert.bind(":now", changes.added[run].reserved_at).run_queued());
    }
    std::vector<Reservation> shrunk;
    std::vector<Reservation> spent;
    for (const auto& each : changes.shrunk)
      (each.open_bits == 0 ? spent : shrunk).push_back(without_hashes(each));
    POSTRIDER_TRY(change("backlog_shrink_reservations", shrunk, bind_block));
    POSTRIDER_TRY(change("backlog_delete_reservations", spent, bind_block));
    POSTRIDER_TRY(add_rows(changes.rows));
    // The rows of outbox_owed come last, because the relay waits for them.
    const auto cleared = cleared_blocks(changes);
    POSTRIDER_TRY(change("backlog_clear", cleared, bind_block));
    return change("backlog_delete_empty", cleared, bind_block);
  }

  Result<Events> read_events(const std::vector<std::int64_t>& seqs) override {
    auto rows = query("backlog_events");
    rows.bind_list(":seqs", seqs).queue(store::Then::commit);
    Events events;
    while (rows.next()) {
      auto [event, malformed] = read_whole_event(rows);
      events[rows.integer(0)] = {std::move(event), std::move(malformed)};
    }
    POSTRIDER_TRY(rows.result());
    return events;
  }

 private:
  [[nodiscard]] bool is_postgres() const { return session_.sql_dialect() == SqlDialect::postgres; }
  AnyQuery query(std::string_view name) { return backlog_query(session_, name); }

  static BacklogFront* find(std::vector<BacklogFront>& fronts, const std::string& route) {
    const auto found = std::ranges::find_if(
        fronts, [&](const BacklogFront& each) { return each.subscriber.route == route; });
    return found != fronts.end() ? &*found : nullptr;
  }

  static std::vector<std::string> routes_of(const std::vector<BacklogFront>& fronts) {
    std::vector<std::string> routes;
    routes.reserve(fronts.size());
    for (const auto& front : fronts)
      routes.push_back(front.subscriber.route);
    return routes;
  }

  static Result<void> add_reservations(Query& rows, std::vector<BacklogFront>& fronts) {
    while (rows.next()) {
      if (auto* const front = find(fronts, rows.text(0)))
        front->reservations.push_back(read_reservation(rows));
    }
    return rows.result();
  }

  AnyQuery jobs_query(const std::string& route, const std::vector<std::int64_t>& seqs) {
    auto rows = query("backlog_jobs");
    rows.bind(":route", route).bind_list(":seqs", seqs);
    return rows;
  }

  static Result<void> add_jobs(Query& rows, const std::vector<std::int64_t>& seqs,
                               BacklogFront& front) {
    for (const auto seq : seqs)
      front.jobs.push_back({seq});
    while (rows.next())
      *std::ranges::lower_bound(front.jobs, rows.integer(1), {}, &OwedJob::seq) =
          read_owed_job(rows);
    return rows.result();
  }

  Result<void> read_fronts(std::vector<BacklogFront>& fronts, std::size_t window) {
    std::vector<std::vector<std::int64_t>> seqs(fronts.size());
    const auto ask_for_bits = [&](AnyQuery& rows, std::size_t i) {
      rows.bind(":route", fronts[i].subscriber.route).bind(":first_seq", std::int64_t{0});
      rows.bind(":limit", static_cast<std::int64_t>(window + fronts[i].reservations.size()));
    };
    const auto read_bits = [&](Query& rows, std::size_t i) {
      while (rows.next()) {
        Reservation free{"", rows.integer(0), 0, rows.integer(1) & store::OwedChange::all_bits};
        for (const auto& each : fronts[i].reservations)
          free.open_bits &= each.first_seq == free.first_seq ? ~each.open_bits : -1;
        if (seqs[i].size() < window) seqs[i].append_range(free.open_seqs());
      }
      seqs[i].resize(std::min(seqs[i].size(), window));
      return rows.result();
    };
    POSTRIDER_TRY(session_.run_each("owed_blocks", fronts.size(), ask_for_bits, read_bits));
    std::vector<std::size_t> asked;
    for (std::size_t i = 0; i < fronts.size(); ++i) {
      if (!seqs[i].empty()) asked.push_back(i);
    }
    const auto read = [&](Query& rows, std::size_t run) {
      return add_jobs(rows, seqs[asked[run]], fronts[asked[run]]);
    };
    return run_all(asked.size(), read, [&](std::size_t run) {
      return jobs_query(fronts[asked[run]].subscriber.route, seqs[asked[run]]);
    });
  }

  /// Runs so many queries, in one round trip where the database has any.
  Result<void> run_all(std::size_t runs, const auto& read, const auto& make) {
    std::vector<AnyQuery> queued;
    for (std::size_t run = 0; run < runs; ++run) {
      auto rows = make(run);
      if (rows.queue(store::Then::more)) {
        queued.push_back(std::move(rows));
      } else {
        POSTRIDER_TRY(read(rows, run));
      }
    }
    for (std::size_t run = 0; run < queued.size(); ++run)
      POSTRIDER_TRY(read(queued[run], run));
    return {};
  }

  [[nodiscard]] std::size_t runs_of(const auto& rows) const {
    return is_postgres() ? std::min<std::size_t>(rows.size(), 1) : rows.size();
  }

  template <class Row>
  AnyQuery bound(std::string_view name, const std::vector<Row>& rows, std::size_t run,
                 void (&bind)(const RowBinder<Row>&)) {
    auto statement = query(name);
    bind(RowBinder<Row>(statement, std::span(rows).subspan(run), is_postgres()));
    return statement;
  }

  template <class Row>
  Result<void> change(std::string_view name, const std::vector<Row>& rows,
                      void (&bind)(const RowBinder<Row>&)) {
    for (std::size_t run = 0; run < runs_of(rows); ++run)
      POSTRIDER_TRY(bound(name, rows, run, bind).run_queued());
    return {};
  }

  Result<void> add_rows(const std::vector<FirstJobRow>& rows) {
    if (session_.sql_dialect() != SqlDialect::mariadb)
      return change("backlog_add_rows", rows, bind_first_row);
    std::map<std::string, std::vector<std::string>> by_route;
    for (const auto& row : rows)
      by_route[row.route].push_back(first_row_json(row));
    for (const auto& [route, texts] : by_route) {
      const auto json = fmt::format("[{}]", fmt::join(texts, ","));
      POSTRIDER_TRY(
          query("backlog_add_rows").bind(":route", route).bind(":rows", json).run_queued());
    }
    return {};
  }

  Result<void> count_fetch(const BacklogChanges& changes) {
    if (session_.sql_dialect() != SqlDialect::mariadb) return {};
    std::set<std::string> routes;
    for (const auto& each : changes.added)
      routes.insert(each.route);
    for (const auto& row : changes.rows) {
      if (row.status == DeliveryStatus::pending) routes.insert(row.route);
    }
    if (routes.empty()) return {};
    const std::vector list(routes.begin(), routes.end());
    return query("backlog_count_fetch").bind_list(":routes", list).run_queued();
  }

  /// They come in the order in which a relay locks them.
  static std::vector<Reservation> cleared_blocks(const BacklogChanges& changes) {
    std::map<std::pair<std::string_view, std::int64_t>, std::int64_t> cleared;
    for (const auto& row : changes.rows)
      cleared[{row.route, owed_row_of(row.seq)}] |= owed_bit_of(row.seq);
    for (const auto& bit : changes.obsolete)
      cleared[{bit.route, owed_row_of(bit.seq)}] |= owed_bit_of(bit.seq);
    std::vector<Reservation> blocks;
    blocks.reserve(cleared.size());
    for (const auto& [block, bits] : cleared) {
      blocks.push_back(
          {std::string(block.first), block.second, bits, store::OwedChange::all_bits & ~bits});
    }
    return blocks;
  }

  store::Session& session_;
};

Result<std::vector<BacklogPeek>> peek_at_backlogs(store::Session& session,
                                                  const std::vector<std::string>& routes) {
  std::map<std::string, BacklogPeek> queues;
  std::vector<BacklogPeek> peeks;
  auto rows = backlog_query(session, "backlog_peek");
  for (rows.bind_list(":routes", routes); rows.next();) {
    BacklogPeek peek{rows.text(0), rows.text(1), rows.integer(3) != 0, rows.time(4), rows.time(5)};
    if (const auto at = rows.time(7)) peek.less_urgent = {static_cast<int>(rows.integer(6)), *at};
    peek.now = rows.time(2).value_or(Timestamp());
    (peek.route.empty() ? queues[peek.queue] : peeks.emplace_back()) = peek;
  }
  POSTRIDER_TRY(rows.result());
  for (auto& peek : peeks) {
    const auto& queue = queues[peek.queue];
    std::tie(peek.urgent_at, peek.normal_at, peek.less_urgent) =
        std::tie(queue.urgent_at, queue.normal_at, queue.less_urgent);
  }
  return peeks;
}

class SqlBacklogStore final : public BacklogStore {
 public:
  explicit SqlBacklogStore(std::unique_ptr<Database> database) : database_(std::move(database)) {}

  // On SQLite a worker is woken while the writer is still committing, and has to wait for it.
  Result<std::vector<BacklogPeek>> peek(const std::vector<std::string>& routes,
                                        Deadline deadline) override {
    auto& connection = *database_->writer();
    if (database_->dialect() == SqlDialect::sqlite)
      return connection.write(deadline, [&] { return peek_at_backlogs(connection, routes); });
    POSTRIDER_TRY(connection.ready(deadline));
    return peek_at_backlogs(connection, routes);
  }

  Result<void> transact(Deadline deadline, const Work& work) override {
    auto& connection = *database_->writer();
    return connection.write(deadline, [&] {
      SqlBacklogTransaction transaction(connection);
      return work(transaction);
    });
  }

 private:
  const std::unique_ptr<Database> database_;
};

SqlParameters subscriber_row(const StoredSubscriber& subscriber) {
  return {{":route", subscriber.route},
          {":job", subscriber.job},
          {":queue", subscriber.queue},
          {":is_ordered", std::int64_t{subscriber.is_ordered ? 1 : 0}},
          {":retry_delays", store::encode_durations(subscriber.retry_delays)},
          {":timeout_ms", std::int64_t{subscriber.timeout.count()}},
          {":timeout_limit_ms", std::int64_t{subscriber.timeout_limit.count()}},
          {":on_failed", std::string(to_string(subscriber.on_failed))},
          {":on_worker_death", std::string(to_string(subscriber.on_worker_death))},
          {":max_deaths", std::int64_t{subscriber.max_deaths}},
          {":rebuilt_at", subscriber.rebuilt_at},
          {":history_at", subscriber.history_at},
          {":may_reserve", std::int64_t{subscriber.may_reserve ? 1 : 0}}};
}

}  // namespace

std::unique_ptr<BacklogStore> backlog_store_of(JobStore& rows) {
  return std::make_unique<SqlBacklogStore>(rows.transactions()());
}

Result<std::vector<StoredSubscriber>> read_subscribers(Tables& tables) {
  using Text = std::string;
  const auto rows =
      POSTRIDER_TRY(tables.select<Text, Text, Text, bool, Text, milliseconds, milliseconds, Text,
                                  Text, int, Timestamp, Timestamp, bool>("backlog_subscribers"));
  std::vector<StoredSubscriber> subscribers;
  for (const auto& row : rows) {
    auto& each = subscribers.emplace_back();
    Text delays;
    Text on_failed;
    Text on_worker_death;
    std::tie(each.route, each.job, each.queue, each.is_ordered, delays, each.timeout,
             each.timeout_limit, on_failed, on_worker_death, each.max_deaths, each.rebuilt_at,
             each.history_at, each.may_reserve) = row;
    read_policy_words(delays, on_failed, on_worker_death, each);
  }
  return subscribers;
}

Result<std::vector<StoredSubscriber>> end_all_reservations(Tables& tables) {
  SqlBacklogTransaction transaction(tables.session());
  std::vector<StoredSubscriber> subscribers;
  std::vector<Reservation> reservations;
  auto fronts = POSTRIDER_TRY(transaction.lock_subscribers());
  for (auto& front : fronts) {
    subscribers.push_back(std::move(front.subscriber));
    reservations.append_range(front.reservations);
  }
  POSTRIDER_TRY(give_rows(transaction, std::move(reservations)));
  return subscribers;
}

Result<void> store_subscribers(Tables& tables, const std::vector<StoredSubscriber>& stored,
                               const std::vector<StoredSubscriber>& wanted) {
  for (const auto& each : stored) {
    if (!std::ranges::contains(wanted, each))
      POSTRIDER_TRY(tables.execute_queued("backlog_delete_subscriber", {{":route", each.route}}));
  }
  for (const auto& each : wanted) {
    if (!std::ranges::contains(stored, each))
      POSTRIDER_TRY(tables.execute_queued("backlog_add_subscriber", subscriber_row(each)));
  }
  return {};
}

Result<void> give_owed_jobs_rows(Tables& tables, OwedSeqs jobs) {
  if (jobs.empty()) return {};
  POSTRIDER_TRY(end_all_reservations(tables));
  SqlBacklogTransaction transaction(tables.session());
  BacklogChanges changes;
  for (auto& [route, seqs] : jobs) {
    std::ranges::sort(seqs);
    const auto owed = POSTRIDER_TRY(transaction.read_jobs(route, seqs));
    for (const auto& job : owed ? owed->jobs : std::vector<OwedJob>()) {
      if (!job.is_obsolete())
        changes.rows.push_back(pending_row_of(owed->subscriber, job, owed->now));
    }
  }
  return transaction.write(changes);
}

}  // namespace postrider
