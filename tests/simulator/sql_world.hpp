#pragma once
/// \file
/// What the relay world takes as one atomic call of the store, statement by statement on the
/// model of PostgreSQL: the insert trigger, reading by position and in-flight list, the takeover
/// and the fenced settle with row and cursor mark. The read mark is moved
/// and swept by the store's own code; the statements model those in src/store/postgres/outbox.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "simulator/scheduler.hpp"
#include "simulator/sql_table.hpp"
#include "simulator/world.hpp"
#include "store/common/finders/sweep.hpp"
#include "store/postgres/outbox/postgres_read_mark.hpp"

namespace postrider::simulation {

class SqlWorld {
 public:
  explicit SqlWorld(Run& run);
  void play();

 private:
  static constexpr std::size_t most_aggregates = 6;

  struct EventRow {
    std::size_t written = 0;  // index into `written_`, as a seq may be given out twice
    std::uint64_t xid = 0;
    bool routed = false;
  };
  struct RangeRow {  // by its last seq
    std::int64_t first_seq = 0;
  };
  struct PartitionRow {
    std::int64_t token = 0;
    ReadMark mark;
  };
  struct Written {
    std::int64_t seq = 0;
    std::size_t aggregate = 0;
    TransactionId transaction = autocommit;
    bool sent = false;
    bool deleted = false;
  };

  // `next` is the statement of its next turn; null between transactions or passes.
  struct Writer {
    std::size_t number = 0;
    void (SqlWorld::*next)(Writer&) = nullptr;
    TransactionId transaction = autocommit;
    std::size_t aggregate = 0;
    std::int64_t seq = 0;
    std::optional<std::int64_t> cached_seq = {};
  };
  struct Reader {
    std::size_t number = 0;
    void (SqlWorld::*next)(Reader&) = nullptr;
    TransactionId transaction = autocommit;
    std::optional<std::int64_t> token = {};
    store::postgres::ReadPosition position = {};
    store::postgres::ReadStep look = {};
    std::vector<std::size_t> batch = {};
    std::size_t empty_looks = 0;
    std::uint64_t last_xmin = 0;
    bool cursor_mark = false;
    store::postgres::ReadPosition settled = {};
    store::Sweep sweep = {};
    std::int64_t session = 0;
  };
  using Session = std::variant<Writer, Reader>;

  // sql_world.cpp: moves, writers, checks.
  void run_session();
  void wake_session() { take_turn(sessions_[choices_.below(sessions_.size())]); }
  void expire_lease() { lease_is_free_ = true; }
  void cut_session();
  void end_orphan();
  void toggle_bystander();
  void crash();
  void fail_over();
  void restore_dump();
  void play_healed();

  void take_turn(Session& session);
  void disconnect(Writer& writer);
  void disconnect_all();
  [[nodiscard]] std::optional<std::int64_t> forget_lost_events();
  void begin(Writer& writer);
  void lock_aggregate(Writer& writer);
  void draw_seq(Writer& writer);
  void insert(Writer& writer);
  void finish(Writer& writer);
  void check_order(const Written& event);

  // sql_world_numbering.cpp
  class SweptEvents;
  void restore_backup();
  void reset_numbering();
  [[nodiscard]] bool is_table_in_use() const;
  /// Runs the sweep after a look. Returns true when it has moved the position back.
  [[nodiscard]] bool correct_position(Reader& relay);

  // sql_world_relays.cpp
  void disconnect(Reader& relay);
  void begin(Reader& relay);
  void take_over(Reader& relay);
  void read(Reader& relay);
  void read_late_rows(Reader& relay);
  void read_new_rows(Reader& relay);
  void read_skipping_locked(Reader& relay);
  void stamp(Reader& relay);
  void distort_position(Reader& relay);
  void send(Reader& relay);
  void fence(Reader& relay);
  void mark(Reader& relay);
  [[nodiscard]] bool mark_rows(Reader& relay);
  [[nodiscard]] bool is_event(const EventRow& row, std::size_t written) const;
  [[nodiscard]] bool insert_ranges(Reader& relay);
  [[nodiscard]] bool is_routed(TransactionId reader, std::int64_t seq, const EventRow& row) const;
  void commit(Reader& relay);
  /// False when the statement has to be repeated, or has cost the relay its lease.
  [[nodiscard]] bool goes_on(Reader& relay, SqlStatus status);
  [[nodiscard]] const PartitionRow& partition() const { return *partitions_.select(autocommit, 0); }

  Run& run_;
  Choices& choices_ = run_.choices;
  History& history_ = run_.history;
  Scheduler scheduler_{choices_};
  const std::size_t aggregates_ = choices_.one_of<std::size_t>({most_aggregates, 2});
  const std::size_t batch_ = choices_.one_of({100U, 3U, 1U, 1U});

  SqlDatabase database_{Dialect::postgres};
  store::postgres::ServerIdentity server_{"1", 1};
  SqlTable<EventRow> events_{database_};
  SqlTable<RangeRow> ranges_{database_};
  SqlTable<PartitionRow> partitions_{database_};
  std::array<SqlLock, most_aggregates> aggregate_locks_;

  std::vector<Session> sessions_;
  std::vector<Written> written_;
  std::vector<TransactionId> orphans_;  // their clients are gone, and the server has not noticed
  std::optional<TransactionId> bystander_;
  bool lease_is_free_ = true;
  bool numbering_went_back_ = false;
  Timestamp now_;
};

}  // namespace postrider::simulation
