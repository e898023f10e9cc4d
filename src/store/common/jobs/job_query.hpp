#pragma once
/// \file
/// One run of a statement, whichever store runs it. As with the stores' own queries, what is not
/// bound is NULL, and the first error stays until `result` is asked.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <postrider/clock.hpp>
#include <postrider/delivery.hpp>
#include <postrider/result.hpp>

#include "store/common/statement_text.hpp"

namespace postrider::store::jobs {

/// How many columns `Query::delivery` reads.
inline constexpr int delivery_columns = 19;

class Cursor {
 public:
  virtual ~Cursor() = default;

  virtual void bind_integer(const char* name, std::int64_t value) = 0;
  virtual void bind_text(const char* name, std::string_view text) = 0;
  virtual void bind_time(const char* name, Timestamp time) = 0;
  virtual void bind_real(const char* name, double value) = 0;
  virtual void bind_bytes(const char* name, std::string_view bytes) = 0;

  virtual bool next() = 0;
  [[nodiscard]] virtual Result<void> result() const = 0;

  [[nodiscard]] virtual bool is_null(int column) const = 0;
  [[nodiscard]] virtual std::int64_t integer(int column) const = 0;
  [[nodiscard]] virtual std::string text(int column) const = 0;
  [[nodiscard]] virtual std::optional<Timestamp> time(int column) const = 0;
  [[nodiscard]] virtual double real(int column) const = 0;
  [[nodiscard]] virtual Delivery delivery() const = 0;
};

/// What the queries of both stores do alike.
template <class Native>
class NativeCursor : public Cursor {
 public:
  /// `table` is the array `statements` of the store's embedded SQL.
  template <class Owner, class Table>
  NativeCursor(Owner& connection, const Table& table, std::string_view name)
      : native_(connection.query(statement_text(table, name))) {}

  void bind_integer(const char* name, std::int64_t value) final { native_.bind(name, value); }
  void bind_text(const char* name, std::string_view text) final { native_.bind(name, text); }
  bool next() final { return native_.next(); }
  Result<void> result() const final { return native_.result(); }
  bool is_null(int column) const final { return native_.is_null(column); }
  std::int64_t integer(int column) const final { return native_.integer(column); }
  std::string text(int column) const final { return native_.text(column); }
  Delivery delivery() const final { return read_delivery_columns(native_).delivery; }

 protected:
  Native native_;
};

class Query {
 public:
  explicit Query(std::unique_ptr<Cursor> cursor) : cursor_(std::move(cursor)) {}

  Query& bind(const char* name, std::int64_t value) {
    cursor_->bind_integer(name, value);
    return *this;
  }
  Query& bind(const char* name, std::string_view text) {
    cursor_->bind_text(name, text);
    return *this;
  }
  Query& bind(const char* name, Timestamp time) {
    cursor_->bind_time(name, time);
    return *this;
  }
  template <class T>
  Query& bind_if(const char* name, const std::optional<T>& value) {
    return value ? bind(name, *value) : *this;
  }
  void bind_real(const char* name, double value) { cursor_->bind_real(name, value); }
  /// The bytes must outlive the query.
  void bind_bytes(const char* name, std::string_view bytes) { cursor_->bind_bytes(name, bytes); }

  /// Goes to the next row; false at the end and after an error.
  bool next() { return cursor_->next(); }
  [[nodiscard]] Result<void> result() const { return cursor_->result(); }
  Result<void> run() {
    while (next()) {
    }
    return result();
  }

  [[nodiscard]] bool is_null(int column) const { return cursor_->is_null(column); }
  [[nodiscard]] std::int64_t integer(int column) const { return cursor_->integer(column); }
  [[nodiscard]] double real(int column) const { return cursor_->real(column); }
  /// With every byte; NULL is empty.
  [[nodiscard]] std::string text(int column) const { return cursor_->text(column); }
  /// Nothing for NULL, and for what is no time.
  [[nodiscard]] std::optional<Timestamp> time(int column) const { return cursor_->time(column); }
  [[nodiscard]] Delivery delivery() const { return cursor_->delivery(); }
  [[nodiscard]] std::optional<std::int64_t> optional_integer(int column) const {
    if (is_null(column)) return std::nullopt;
    return integer(column);
  }
  [[nodiscard]] std::optional<std::string> optional_text(int column) const {
    if (is_null(column)) return std::nullopt;
    return text(column);
  }

 private:
  std::unique_ptr<Cursor> cursor_;
};

}  // namespace postrider::store::jobs
