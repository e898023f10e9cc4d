#pragma once
/// \file
/// One run of a statement with named parameters, on any database.
///
/// A parameter that is not bound is NULL. The first error stays with the query and turns every
/// later step into nothing, so a caller binds and reads without checking and asks for `result` at
/// the end.
///
/// Thread safety: one thread at a time per connection and what came from it.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/ids.hpp>
#include <postrider/result.hpp>

namespace postrider::store {

/// What follows a statement that is queued.
enum class Then : std::uint8_t {
  more,
  commit,  ///< It is the transaction's last one, and a later error rolls nothing back.
};

/// Requires: a name that is bound, such as ":id", is in the statement; a column that is read
/// exists.
class Query {
 public:
  virtual ~Query() = default;

  virtual Query& bind(const char* name, std::int64_t value) = 0;
  virtual Query& bind(const char* name, std::string_view text) = 0;
  virtual Query& bind(const char* name, Timestamp time) = 0;
  virtual Query& bind_real(const char* name, double value) = 0;
  /// The bytes must outlive the query.
  virtual Query& bind_bytes(const char* name, std::string_view bytes) = 0;
  /// A list for the word `{in :name}`.
  virtual Query& bind_list(const char* name, std::span<const std::int64_t> values) = 0;
  virtual Query& bind_list(const char* name, std::span<const std::string> texts) = 0;
  /// Ids are strings unless the database has a type for them.
  virtual Query& bind_id(const char* name, const Uuid& id) { return bind(name, id.to_string()); }
  virtual Query& bind_ids(const char* name, std::span<const Uuid> ids) {
    std::vector<std::string> texts;
    for (const auto& id : ids)
      texts.push_back(id.to_string());
    return bind_list(name, texts);
  }
  /// Lets the server infer the types of the parameters that are bound from now on.
  virtual void infer_types() {}
  template <class T>
  Query& bind_if(const char* name, const std::optional<T>& value) {
    return value ? bind(name, *value) : *this;
  }

  /// Lets the bound statement share a round trip with the transaction's next one, or with its
  /// COMMIT. Its rows are read as usual, and its error fails the whole transaction.
  ///
  /// Returns false on SQLite, on a borrowed connection and outside a transaction. There it does
  /// nothing, and the statement runs when it is read, so read queries in the order of queueing.
  virtual bool queue(Then /*then*/) { return false; }
  /// Runs a statement whose answer is not needed, if possible without a round trip of its own.
  Result<void> run_queued() { return queue(Then::more) ? Result<void>() : run(); }
  /// Makes the bound SELECT one part of a UNION ALL, and unbinds everything for the next part.
  /// Returns false, and does nothing, on a database whose statements are prepared.
  virtual bool add_to_union() { return false; }

  /// Goes to the next row. Returns false at the end and after an error.
  virtual bool next() = 0;
  /// The error that made `next` return false, if there was one.
  [[nodiscard]] virtual Result<void> result() const = 0;
  /// Runs the statement to its end.
  Result<void> run() {
    while (next()) {
    }
    return result();
  }
  /// Returns what `read` makes of each row.
  template <class Read, class T = std::invoke_result_t<Read, const Query&>>
  Result<std::vector<T>> all(Read read) {
    std::vector<T> values;
    while (next())
      values.push_back(read(*this));
    if (auto done = result(); !done) return done.error();
    return values;
  }
  /// Returns what `read` makes of the first row, if there is one.
  template <class Read, class T = std::invoke_result_t<Read, const Query&>>
  Result<std::optional<T>> first(Read read) {
    if (next()) return std::optional<T>(read(*this));
    if (auto done = result(); !done) return done.error();
    return std::optional<T>();
  }

  [[nodiscard]] virtual bool is_null(int column) const = 0;
  /// Also reads booleans. NULL is 0.
  [[nodiscard]] virtual std::int64_t integer(int column) const = 0;
  [[nodiscard]] virtual double real(int column) const = 0;
  /// Also reads bytes and ids. NULL is empty.
  [[nodiscard]] virtual std::string text(int column) const = 0;
  /// Returns nothing for NULL and for a value that is not a time.
  [[nodiscard]] virtual std::optional<Timestamp> time(int column) const = 0;
  [[nodiscard]] std::optional<std::int64_t> optional_integer(int column) const {
    return is_null(column) ? std::nullopt : std::optional(integer(column));
  }
  [[nodiscard]] std::optional<std::string> optional_text(int column) const {
    return is_null(column) ? std::nullopt : std::optional(text(column));
  }

 protected:
  Query() = default;
  Query(Query&&) = default;
  Query& operator=(Query&&) = default;
};

/// Holds the query of any database as a value.
class AnyQuery final : public Query {
 public:
  /// `sql` is the statement's text and must outlive the query.
  AnyQuery(std::unique_ptr<Query> query, std::string_view sql) : to_(std::move(query)), sql_(sql) {}

  /// Whether this database's variant of the statement has the parameter.
  [[nodiscard]] bool has(const char* name) const { return sql_.find(name) != sql_.npos; }

  Query& bind(const char* name, std::int64_t value) override { return to_->bind(name, value); }
  Query& bind(const char* name, std::string_view text) override { return to_->bind(name, text); }
  Query& bind(const char* name, Timestamp time) override { return to_->bind(name, time); }
  Query& bind_real(const char* name, double value) override { return to_->bind_real(name, value); }
  Query& bind_bytes(const char* name, std::string_view bytes) override {
    return to_->bind_bytes(name, bytes);
  }
  Query& bind_list(const char* name, std::span<const std::int64_t> values) override {
    return to_->bind_list(name, values);
  }
  Query& bind_list(const char* name, std::span<const std::string> texts) override {
    return to_->bind_list(name, texts);
  }
  Query& bind_id(const char* name, const Uuid& id) override { return to_->bind_id(name, id); }
  Query& bind_ids(const char* name, std::span<const Uuid> ids) override {
    return to_->bind_ids(name, ids);
  }

  bool queue(Then then) override { return to_->queue(then); }
  bool add_to_union() override { return to_->add_to_union(); }
  bool next() override { return to_->next(); }
  Result<void> result() const override { return to_->result(); }
  bool is_null(int column) const override { return to_->is_null(column); }
  std::int64_t integer(int column) const override { return to_->integer(column); }
  double real(int column) const override { return to_->real(column); }
  std::string text(int column) const override { return to_->text(column); }
  std::optional<Timestamp> time(int column) const override { return to_->time(column); }

 private:
  std::unique_ptr<Query> to_;
  std::string_view sql_;
};

}  // namespace postrider::store
