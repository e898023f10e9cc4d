#pragma once
/// \file
/// For applications on PostgreSQL with libpqxx 6.4, 7 or 8. With this header, every call of
/// postrider/client.hpp takes a transaction of libpqxx.
///
///     pqxx::work tx(connection);
///     … INSERT INTO orders …
///     postrider::add(tx, OrderPlaced{17});
///     tx.commit();
///
/// Cost: each call has one more round trip than with libpq, which checks the transaction.
///
/// Header-only and compiled by its user alone, so that Postrider itself does not depend on libpqxx.
/// Exceptions: what libpqxx throws is turned into an `Error`.

#include <charconv>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

// libpqxx 6 includes <ciso646>, which warns that it has left the standard.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wcpp"
#include <pqxx/pqxx>
#pragma GCC diagnostic pop

#include <postrider/client.hpp>
#include <postrider/libpq.hpp>

namespace postrider {

namespace pqxx_parts {

/// libpqxx 7.10.1 throws for a command without a count, such as SET. It also declares the function
/// pure, so Clang would leave out the handler around a direct call.
inline std::int64_t affected_rows(const pqxx::result& result) {
  const volatile auto count = &pqxx::result::affected_rows;
  try {
    return static_cast<std::int64_t>((result.*count)());
  } catch (const pqxx::conversion_error&) {
    return 0;
  }
}

/// Each major version passes a list of parameters in its own way.
inline pqxx::result execute(pqxx::transaction_base& transaction, const std::string& sql,
                            const std::vector<std::string>& values) {
#if PQXX_VERSION_MAJOR * 100 + PQXX_VERSION_MINOR < 706
  return transaction.exec_params(sql, pqxx::prepare::make_dynamic_params(values));
#else
  pqxx::params parameters;
  for (const auto& value : values)
    parameters.append(pqxx::zview(value));
#if PQXX_VERSION_MAJOR * 100 + PQXX_VERSION_MINOR < 710
  return transaction.exec_params(sql, parameters);
#else
  return transaction.exec(sql, parameters);
#endif
#endif
}

/// The words of an exception are not shown: they quote the server, which may quote values.
template <class T, class Call>
Result<T> guarded(std::string_view doing, Call call) {
  try {
    return call();
  } catch (const pqxx::deadlock_detected&) {  // In libpqxx 6, these three are no `sql_error`.
    return postgres_error("40P01", "", "", doing);
  } catch (const pqxx::serialization_failure&) {
    return postgres_error("40001", "", "", doing);
  } catch (const pqxx::statement_completion_unknown&) {
    return postgres_error("40003", "", "", doing);
  } catch (const pqxx::sql_error& error) {
    return postgres_error(error.sqlstate(), "", "", doing);
  } catch (const pqxx::broken_connection&) {
    return postgres_error("", "", "", doing);
  } catch (const pqxx::usage_error&) {
    return Error{ErrorCode::no_transaction, Disposition::reject,
                 "libpqxx does not take statements in this transaction now: it has ended, or "
                 "something else of it is still open. Use a fresh one.",
                 "postgres", ""};
  } catch (const pqxx::failure&) {
    return postgres_error("XX000", "", "", doing);
  }
}

}  // namespace pqxx_parts

/// A transaction of libpqxx as a driver. Ownership: borrows the transaction.
///
/// Requires: `DateStyle` and `bytea_output` have their defaults. Reading a time or bytes is
/// `unsupported` otherwise.
class PqxxSqlDriver final : public SqlDriver {
 public:
  explicit PqxxSqlDriver(pqxx::transaction_base& transaction) : transaction_(&transaction) {}

  [[nodiscard]] SqlDialect dialect() const override { return SqlDialect::postgres; }
  Result<void> check_transaction() override {
    if (dynamic_cast<pqxx::nontransaction*>(transaction_) != nullptr) {
      return Error{ErrorCode::no_transaction, Disposition::reject,
                   "a pqxx::nontransaction commits each statement by itself. Use pqxx::work.",
                   "postgres", ""};
    }
    // Asked by `exec`, which refuses a transaction that has ended: `exec_params` of libpqxx 6.4
    // does not, and would commit the event by itself.
    return pqxx_parts::guarded<void>("client_encoding", [&]() -> Result<void> {
      const auto encoding = transaction_->exec("SELECT current_setting('client_encoding')");
      return check_client_encoding(encoding.at(0).at(0).c_str());
    });
  }

  Result<SqlTextRows> run(const SqlStatement& statement) override {
    return pqxx_parts::guarded<SqlTextRows>(statement.name, [&] {
      return read(pqxx_parts::execute(*transaction_, statement.sql, statement.values));
    });
  }

 private:
  static constexpr pqxx::oid bytea_type = 17;
  static constexpr pqxx::oid timestamptz_type = 1184;

  static Result<SqlTextRows> read(const pqxx::result& result) {
    SqlTextRows answer;
    answer.affected = pqxx_parts::affected_rows(result);
    for (const auto& row : result) {
      auto& values = answer.rows.emplace_back();
      for (const auto& field : row) {
        auto& value = values.emplace_back();
        if (field.is_null()) continue;
        const std::string_view text(field.c_str(), field.size());
        if ((field.type() == bytea_type && !text.starts_with("\\x")) ||
            (field.type() == timestamptz_type && text.find('-') != 4 &&
             !text.ends_with("infinity"))) {
          return Error{
              ErrorCode::unsupported, Disposition::stop,
              "the server's answer cannot be read. Set DateStyle to ISO and bytea_output to hex.",
              "postgres", ""};
        }
        value = field.type() == bytea_type ? from_hex(text.substr(2)) : std::string(text);
      }
    }
    return answer;
  }

  static std::string from_hex(std::string_view digits) {
    std::string bytes;
    for (; digits.size() >= 2; digits.remove_prefix(2)) {
      unsigned byte = 0;
      std::from_chars(digits.data(), digits.data() + 2, byte, 16);
      bytes += static_cast<char>(byte);
    }
    return bytes;
  }

  pqxx::transaction_base* transaction_;
};

template <std::derived_from<pqxx::transaction_base> Handle>
struct SqlDriverFor<Handle> {
  using type = PqxxSqlDriver;
  static const void* connection_of(pqxx::transaction_base& handle) { return &handle.conn(); }
};

}  // namespace postrider
