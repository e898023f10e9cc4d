// Runs the stores' statements through a `SqlDriver`, which knows only strings.

#include <charconv>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/timestamp_text.hpp"
#include "base/try.hpp"
#include "client/events.hpp"
#include "store/common/snapshot_isolation.hpp"
#include "store/common/sql_names.hpp"
#include "store/common/strings_codec.hpp"
#include "store/sql/connection.hpp"
#include "store/sql/rows.hpp"

namespace postrider {
namespace client {
namespace {

using store::Dialect;

class DriverSession final : public store::Borrowed {
 public:
  DriverSession(SqlDriver& driver, const SchemaNames& names) : Borrowed(names), driver_(driver) {}

  Result<void> check_transaction() override { return driver_.check_transaction(); }
  /// The statements for MySQL also run on MariaDB.
  [[nodiscard]] Dialect dialect() const override {
    const auto given = driver_.dialect();
    return given == SqlDialect::mariadb ? Dialect::mysql : static_cast<Dialect>(given);
  }
  std::unique_ptr<store::Query> prepare(std::string_view name, std::string_view sql) override;
  [[nodiscard]] std::int64_t changes() const override { return changes_; }

  Result<void> insert_events(std::span<const NewEvent> events,
                             std::span<const EventId> ids) override {
    if (dialect() == Dialect::mysql) POSTRIDER_TRY(lock_aggregates(events));
    for (std::size_t i = 0; i < events.size(); ++i) {
      auto row = statement(*this, "write_event");
      POSTRIDER_TRY(store::bind_event_fields(row, events[i], ids[i]));
      row.bind_id(":id", ids[i].value());
      if (is_text(events[i].payload)) {
        row.bind(":payload", events[i].payload);
      } else {
        row.bind_bytes(":payload_bytes", events[i].payload);
      }
      POSTRIDER_TRY(row.run());
    }
    return {};
  }

  /// A driver that names no version may tell a read by its first word.
  [[nodiscard]] std::string comment_before(std::string_view sql) const {
    if (dialect() != Dialect::mysql) return {};
    const auto version = driver_.mariadb_server_info();
    const bool locks = store::is_write(sql) || (!version.empty() && store::is_locking_read(sql));
    return locks ? store::snapshot_isolation_off(version) : "";
  }

  Result<SqlTextRows> send(const SqlStatement& rendered) {
    auto answer = driver_.run(rendered);
    if (answer) changes_ = answer->affected;
    return answer;
  }

 private:
  [[nodiscard]] const store::DialectTexts& statements() const override {
    static const auto& shared = *new store::DialectTexts(store::shared_statements());
    return shared;
  }

  Result<void> lock_aggregates(std::span<const NewEvent> events) {
    std::set<std::string> keys;
    for (const auto& event : events) {
      if (event.aggregate) keys.insert(aggregate_key(*event.aggregate));
    }
    for (const auto& key : keys)
      POSTRIDER_TRY(statement(*this, "write_lock").bind_bytes(":name", key).run());
    return {};
  }

  SqlDriver& driver_;
  std::int64_t changes_ = 0;
};

/// Nulls become literals, as do numbers outside of the writes that `Statements` collects. Drivers
/// keep each text prepared, so those must not vary. All other values become string parameters.
class DriverQuery final : public store::Query {
 public:
  DriverQuery(DriverSession& session, std::string_view name, std::string_view sql)
      : session_(session), dialect_(session.dialect()), name_(name), sql_(sql) {}

  Query& bind(const char* name, std::int64_t value) override {
    if (binds_numbers_) {
      const auto* const cast =
          dialect_ == Dialect::mysql ? "CAST(? AS SIGNED)" : "CAST(? AS INTEGER)";
      return keep(name, cast, {std::to_string(value)});
    }
    return keep(name, fmt::format(" {}", value));
  }
  Query& bind_real(const char* name, double value) override {
    return keep(name, fmt::format(" {}", value));
  }
  Query& bind(const char* name, std::string_view text) override {
    return keep(name, typed_ ? placeholder("text") : "?", {std::string(text)});
  }
  Query& bind(const char* name, Timestamp time) override {
    auto text = timestamp_text(time);
    if (dialect_ == Dialect::mysql) text.pop_back();  // It has no zones.
    return keep(name, placeholder("text::timestamptz"), {text});
  }
  Query& bind_id(const char* name, const Uuid& id) override {
    return keep(name, placeholder("text::uuid"), {id.to_string()});
  }
  Query& bind_bytes(const char* name, std::string_view bytes) override {
    const std::span raw(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size());
    const auto hex = fmt::format("{:02x}", fmt::join(raw, ""));
    if (dialect_ == Dialect::sqlite) return keep(name, fmt::format("x'{}'", hex));
    return keep(name, dialect_ == Dialect::mysql ? "unhex(?)" : "decode(?, 'hex')", {hex});
  }
  Query& bind_list(const char* name, std::span<const std::int64_t> values) override {
    return keep(name, list_of(fmt::format("{}", fmt::join(values, ", ")), "bigint"));
  }
  Query& bind_list(const char* name, std::span<const std::string> texts) override {
    if (dialect_ == Dialect::sqlite) return bind(name, store::encode_strings(texts));
    const auto marks = fmt::format("{}", fmt::join(std::string(texts.size(), '?'), ", "));
    return keep(name, list_of(marks, "text"), {texts.begin(), texts.end()});
  }
  Query& bind_ids(const char* name, std::span<const Uuid> ids) override {
    Query::bind_ids(name, ids);
    if (dialect_ == Dialect::postgres) bound_[name].sql += "::uuid[]";
    return *this;
  }
  void infer_types() override { typed_ = false; }

  bool next() override {
    if (rows_read_ == 0) answer_ = session_.send(render());
    ++rows_read_;
    return answer_ && rows_read_ <= answer_->rows.size();
  }
  Result<void> result() const override { return answer_ ? Result<void>() : answer_.error(); }

  bool is_null(int column) const override { return !cell(column); }
  std::string text(int column) const override { return cell(column).value_or(""); }
  double real(int column) const override { return number<double>(column); }
  std::int64_t integer(int column) const override {
    return cell(column) == "t" ? 1 : number<std::int64_t>(column);
  }
  /// PostgreSQL leaves out the minutes of a whole offset, and MySQL has no offset.
  std::optional<Timestamp> time(int column) const override {
    for (const auto* ending : {"", ":00", "Z"}) {
      if (const auto parsed = timestamp_from({text(column) + ending})) return *parsed;
    }
    return std::nullopt;
  }

 private:
  /// SQL with a `?` for each of its values.
  struct Bound {
    std::string sql;
    std::vector<std::string> values;
  };

  Query& keep(const char* name, std::string sql, std::vector<std::string> values = {}) {
    bound_[name] = {std::move(sql), std::move(values)};
    return *this;
  }
  [[nodiscard]] std::string placeholder(std::string_view type) const {
    return dialect_ == Dialect::postgres ? fmt::format("?::{}", type) : "?";
  }
  [[nodiscard]] std::string list_of(const std::string& items, std::string_view type) const {
    if (dialect_ == Dialect::postgres) return fmt::format("ARRAY[{}]::{}[]", items, type);
    if (dialect_ == Dialect::sqlite) return fmt::format("'[{}]'", items);
    return fmt::format("({})", items.empty() ? "NULL" : items);
  }

  SqlStatement render() {
    SqlStatement made{name_, {}, {}};
    const auto source = store::substitute_names(sql_, session_.names());
    for (std::string_view rest = source; !rest.empty();) {
      auto word = rest.substr(0, rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", 1));
      if (word.starts_with(':') && word.size() > 1 && !made.sql.ends_with(':')) {
        append(bound_.try_emplace(std::string(word), Bound{"NULL", {}}).first->second, made);
      } else {
        made.sql += word;
      }
      rest.remove_prefix(word.size());
    }
    made.sql.insert(0, session_.comment_before(source));
    return made;
  }

  void append(Bound& bound, SqlStatement& made) const {
    for (const auto& value : bound.values) {
      made.values.push_back(value);
      if (dialect_ == Dialect::postgres)
        bound.sql.replace(bound.sql.find('?'), 1, fmt::format("${}", made.values.size()));
    }
    // A numbered parameter is sent once, however often the statement uses it.
    if (dialect_ == Dialect::postgres) bound.values.clear();
    made.sql += bound.sql;
  }

  [[nodiscard]] const std::optional<std::string>& cell(int column) const {
    return answer_->rows.at(rows_read_ - 1).at(static_cast<std::size_t>(column));
  }
  template <class Number>
  [[nodiscard]] Number number(int column) const {
    Number value = 0;
    const auto digits = text(column);
    std::from_chars(digits.data(), digits.data() + digits.size(), value);
    return value;
  }

  DriverSession& session_;
  Dialect dialect_;
  std::string_view name_;
  std::string_view sql_;
  std::map<std::string, Bound> bound_;
  bool binds_numbers_ = dialect_ != Dialect::postgres &&
                        (name_.starts_with("write_") || name_.starts_with("jobs_enqueue") ||
                         name_.starts_with("saga_add_"));
  bool typed_ = true;
  Result<SqlTextRows> answer_ = SqlTextRows();
  std::size_t rows_read_ = 0;
};

std::unique_ptr<store::Query> DriverSession::prepare(std::string_view name, std::string_view sql) {
  return std::make_unique<DriverQuery>(*this, name, sql);
}

}  // namespace
}  // namespace client

std::shared_ptr<store::Session> Transaction::open(SqlDriver& driver, const SchemaNames& names) {
  return std::make_shared<client::DriverSession>(driver, names);
}

}  // namespace postrider
