// The parts of the MariaDB store that need no server.

#include <algorithm>
#include <set>
#include <tuple>
#include <vector>

#include <errmsg.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <mysqld_error.h>

#include "store/mariadb/connection/mariadb_errors.hpp"
#include "store/mariadb/connection/mariadb_query.hpp"
#include "store/mariadb/connection/mariadb_url.hpp"
#include "store/mariadb/outbox/mariadb_read_mark.hpp"
#include "store/mariadb/schema/mariadb_script.hpp"

namespace postrider::store::mariadb {
namespace {

TEST(MariadbScript, For_galera_the_sequence_loses_its_cache) {
  EXPECT_EQ(without_sequence_cache("MINVALUE 1 CACHE 1000 ENGINE = InnoDB"),
            "MINVALUE 1 NOCACHE ENGINE = InnoDB");
}

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

// Read marks.

TEST(MariadbReadMark, The_short_form_of_a_long_mark_ends_at_its_first_gap) {
  ReadPosition position;
  go_on_to(position, 1, 7);
  go_on_to(position, 5, 7);
  EXPECT_EQ(short_form(encode_mark(position)), encode_mark(position));
  for (std::int64_t seq = 7; seq < 100; seq += 2)
    go_on_to(position, seq, 7);
  const auto short_mark = short_form(encode_mark(position));
  EXPECT_THAT(short_mark.text(), ::testing::StartsWith("2;2@"));
  EXPECT_TRUE(decode_mark(short_mark).ok());
  go_on_to(position, 100, 7);
  EXPECT_NE(short_form(encode_mark(position)), short_mark);
}

TEST(MariadbReadMark, Numbers_that_are_passed_over_are_missing_until_they_are_found) {
  ReadPosition position;
  go_on_to(position, 1, 7);
  EXPECT_THAT(position.missing, IsEmpty());
  go_on_to(position, 5, 8);
  go_on_to(position, 7, 9);

  EXPECT_EQ(position.seq, 7);
  EXPECT_THAT(position.missing, ElementsAre(Missing{2, 4, 8}, Missing{6, 6, 9}));
  take_found(position, 3);
  EXPECT_THAT(position.missing, ElementsAre(Missing{2, 2, 8}, Missing{4, 4, 8}, Missing{6, 6, 9}));
  for (const auto seq : {2, 4, 6, 5})
    take_found(position, seq);
  EXPECT_THAT(position.missing, IsEmpty());
}

TEST(MariadbReadMark, Its_text_says_all_of_it) {
  ReadPosition position;
  for (const std::int64_t seq : {3, 5, 6, 9})
    go_on_to(position, seq, 1'700'000'000'000 + seq);
  const auto mark = encode_mark(position);

  EXPECT_EQ(mark.text(), "9;1-2@1700000000003,4@1700000000005,7-8@1700000000009");
  const auto read = decode_mark(mark);
  ASSERT_TRUE(read.ok());
  EXPECT_EQ(*read, position);
  EXPECT_EQ(*decode_mark(ReadMark()), ReadPosition());
  EXPECT_EQ(decode_mark(ReadMark("12"))->seq, 12);
}

TEST(MariadbReadMark, A_text_that_is_none_of_ours_is_refused) {
  for (const auto* text : {"x", "-1", "1;", "5;3", "5;3@", "5;3-2@1", "5;3-3@1", "5;3@1,", "5;6@1",
                           "5;3@1,2@1", "5;1-3@1,3@1", "1 ", "99999999999999999999", "4;1@1;2@1"}) {
    EXPECT_FALSE(decode_mark(ReadMark(text)).ok()) << text;
  }
}

TEST(MariadbReadMark, After_two_marks_everything_is_read_that_is_unread_after_any_of_them) {
  const ReadPosition low{10, {{3, 4, 1}, {8, 8, 5}}};
  const ReadPosition high{20, {{4, 6, 2}, {9, 15, 3}}};

  const auto both = earlier(low, high);

  EXPECT_EQ(both.seq, 10);
  EXPECT_THAT(both.missing, ElementsAre(Missing{3, 6, 2}, Missing{8, 8, 5}, Missing{9, 10, 3}));
  EXPECT_EQ(earlier(high, low), both);
}

TEST(MariadbReadMark, The_list_of_missing_numbers_has_a_bound_and_keeps_the_latest) {
  ReadPosition position;
  for (std::int64_t i = 1; i <= static_cast<std::int64_t>(most_ranges) + 10; ++i)
    go_on_to(position, 2 * i, 0);
  EXPECT_EQ(patience_for(position), crowded_gap_grace);

  forget_beyond_bound(position);

  EXPECT_EQ(position.missing.size(), most_ranges);
  EXPECT_EQ(position.missing.front().first, 21);
}

TEST(MariadbReadMark, Nothing_is_missing_between_numbers_that_are_one_increment_apart) {
  ReadPosition position{3, {}};
  go_on_to(position, 10, 1, 7);
  EXPECT_TRUE(position.missing.empty());
  go_on_to(position, 31, 1, 7);
  take_found(position, 17, 7);
  EXPECT_EQ(encode_mark(position).text(), "31;18-30@1");
  take_found(position, 24, 7);
  EXPECT_TRUE(position.missing.empty());
}

TEST(MariadbReadMark, Ranges_are_joined_only_across_rows_that_are_settled) {
  ReadPosition position{1, {}};
  for (const std::int64_t seq : {8, 15, 22})
    go_on_to(position, seq, 5);
  auto settled = position;
  go_on_to(position, 29, 5);
  take_found(position, 10);

  join_across_settled(position, settled);
  EXPECT_EQ(encode_mark(position).text(), "29;2-9@5,11-21@5,23-28@5");

  settled = position;
  join_across_settled(position, settled);
  EXPECT_EQ(encode_mark(position).text(), "29;2-28@5");
}

TEST(MariadbReadMark, Ranges_of_different_minutes_stay_apart_so_that_the_older_can_expire) {
  ReadPosition position;
  pass_over(position, 8, 1);
  pass_over(position, 15, 2);
  pass_over(position, 22, 60'000);
  const auto settled = position;
  join_across_settled(position, settled);
  EXPECT_EQ(encode_mark(position).text(), "22;1-15@2,16-22@60000");
}

// Errors.

TEST(MariadbErrors, MySQL_names_checks_and_keys_as_MariaDB_does) {
  EXPECT_THAT(mariadb_error(3819, "Check constraint 'a_rule_0a1b2c3d' is violated.", "x").message,
              ::testing::HasSubstr("(a_rule)"));
  EXPECT_THAT(mariadb_error(1062, "Duplicate entry 'a.b' for key 'events.id_key'", "x").message,
              ::testing::HasSubstr("(id_key)"));
}

TEST(MariadbErrors, Each_number_has_one_row_in_ascending_order) {
  const auto rows = error_rows();
  EXPECT_TRUE(std::is_sorted(rows.begin(), rows.end(),
                             [](const auto& a, const auto& b) { return a.native < b.native; }));
  std::set<unsigned> numbers;
  for (const auto& row : rows) {
    EXPECT_TRUE(numbers.insert(row.native).second) << row.native;
    const auto error = mariadb_error(row.native, "", "events_claim");
    EXPECT_TRUE(error.message.ends_with('.')) << error.message;
    EXPECT_EQ(error.native_code, std::to_string(row.native));
    EXPECT_EQ(error.origin, "mariadb");
  }
}

// The names come from MariaDB's own headers, so a row with a wrong number fails as well.
TEST(MariadbErrors, Each_error_of_MariaDB_gets_the_code_and_disposition_that_fit_its_meaning) {
  using enum ErrorCode;
  using enum Disposition;
  const std::vector<std::tuple<ErrorCode, Disposition, std::vector<unsigned>>> meanings{
      {conflict, retry, {ER_CHECKREAD, ER_LOCK_DEADLOCK}},
      {busy, retry, {ER_LOCK_WAIT_TIMEOUT}},
      {timeout, retry, {ER_QUERY_INTERRUPTED, ER_STATEMENT_TIMEOUT}},
      {unavailable,
       retry,
       {ER_CON_COUNT_ERROR, ER_SERVER_SHUTDOWN, ER_TOO_MANY_USER_CONNECTIONS, ER_USER_LIMIT_REACHED,
        ER_CONNECTION_KILLED, CR_CONNECTION_ERROR, CR_CONN_HOST_ERROR, CR_UNKNOWN_HOST,
        CR_SERVER_GONE_ERROR, CR_SERVER_LOST, CR_SERVER_LOST_EXTENDED}},
      {unavailable, stop, {ER_HOST_IS_BLOCKED, CR_SSL_CONNECTION_ERROR}},
      {storage_failed, retry, {ER_DISK_FULL, ER_RECORD_FILE_FULL}},
      {storage_failed, stop, {ER_GET_ERRNO, ER_SEQUENCE_RUN_OUT}},
      {auth_failed,
       stop,
       {ER_ACCESS_DENIED_ERROR, ER_HOST_NOT_PRIVILEGED, ER_ACCESS_DENIED_NO_PASSWORD_ERROR}},
      {permission_denied,
       stop,
       {ER_DBACCESS_DENIED_ERROR, ER_TABLEACCESS_DENIED_ERROR, ER_COLUMNACCESS_DENIED_ERROR,
        ER_SPECIFIC_ACCESS_DENIED_ERROR, ER_PROCACCESS_DENIED_ERROR,
        ER_BINLOG_CREATE_ROUTINE_NEED_SUPER}},
      {primary_not_writable,
       retry,
       {ER_OPTION_PREVENTS_STATEMENT, ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION, ER_READ_ONLY_MODE,
        ER_UNKNOWN_COM_ERROR}},
      {schema_mismatch, stop, {ER_BAD_FIELD_ERROR, ER_NO_SUCH_TABLE}},
      {not_found, stop, {ER_BAD_DB_ERROR}},
      {not_found, reject, {ER_ROW_IS_REFERENCED_2, ER_NO_REFERENCED_ROW_2}},
      {already_exists, reject, {ER_DUP_ENTRY}},
      {limit_exceeded,
       reject,
       {ER_NET_PACKET_TOO_LARGE, CR_NET_PACKET_TOO_LARGE, ER_DATA_TOO_LONG}},
      {invalid_argument,
       reject,
       {ER_BAD_NULL_ERROR, ER_WARN_DATA_OUT_OF_RANGE, ER_TRUNCATED_WRONG_VALUE,
        ER_TRUNCATED_WRONG_VALUE_FOR_FIELD, ER_SIGNAL_EXCEPTION, ER_CONSTRAINT_FAILED,
        WARN_DATA_TRUNCATED}},
      {internal, stop, {ER_PARSE_ERROR}},
      {config_invalid, stop, {ER_BINLOG_STMT_MODE_AND_ROW_ENGINE}},
      {auth_failed, stop, {CR_AUTH_PLUGIN_CANNOT_LOAD}},
      // MySQL's own numbers, which these headers do not have.
      {timeout, retry, {3024}},
      {unsupported, reject, {3098}},
      {conflict, retry, {3101}},
      {primary_not_writable, retry, {3796}},
      {invalid_argument, reject, {3157, 3819}},
      {unavailable, stop, {3159}},
      {busy, retry, {3572}},
      {unavailable, retry, {4031}}};

  std::set<unsigned> expected;
  for (const auto& [code, disposition, numbers] : meanings) {
    for (const auto native : numbers) {
      const auto error = mariadb_error(native, "", "events_claim");
      EXPECT_EQ(error.code, code) << native;
      EXPECT_EQ(error.disposition, disposition) << native;
      expected.insert(native);
    }
  }
  for (const auto& row : error_rows())
    EXPECT_TRUE(expected.contains(row.native)) << row.native << " has no expectation in this test";
}

struct NumberCase {
  unsigned native;
  ErrorCode code;
  Disposition disposition;
};

TEST(MariadbErrors, What_stands_in_the_way_for_a_moment_is_to_be_repeated) {
  using enum ErrorCode;
  for (const auto& [native, code, disposition] :
       {NumberCase{1205, busy, Disposition::retry}, NumberCase{1213, conflict, Disposition::retry},
        NumberCase{1020, conflict, Disposition::retry},
        NumberCase{2006, unavailable, Disposition::retry},
        NumberCase{2013, unavailable, Disposition::retry},
        NumberCase{1969, timeout, Disposition::retry},
        NumberCase{65'000, protocol, Disposition::retry}}) {
    const auto error = mariadb_error(native, "", "events_claim");
    EXPECT_EQ(error.code, code) << native;
    EXPECT_EQ(error.disposition, disposition) << native;
  }
}

TEST(MariadbErrors, A_commit_without_an_answer_is_in_doubt_and_one_that_was_undone_is_not) {
  for (const unsigned native : {2006U, 2013U, 1053U, 1927U, 1969U, 65'000U}) {
    const auto error = mariadb_error(native, "", "commit", Phase::commit);
    EXPECT_EQ(error.code, ErrorCode::commit_unknown) << native;
    EXPECT_EQ(error.disposition, Disposition::in_doubt) << native;
  }
  for (const unsigned native : {1205U, 1213U, 1020U}) {
    EXPECT_EQ(mariadb_error(native, "", "commit", Phase::commit).disposition, Disposition::retry);
  }
  EXPECT_EQ(deadline_passed("commit", Phase::commit).code, ErrorCode::commit_unknown);
  EXPECT_EQ(deadline_passed("events_claim").code, ErrorCode::timeout);
}

TEST(MariadbErrors, A_message_names_the_broken_rule_and_never_a_value) {
  const auto check = mariadb_error(
      4025, "CONSTRAINT `type_has_1_to_255_bytes` failed for `shop`.`outbox_events`", "x");
  EXPECT_THAT(check.message, HasSubstr("type_has_1_to_255_bytes"));
  const auto taken =
      mariadb_error(1062, "Duplicate entry 'secret' for key 'outbox_events_id_key'", "x");
  EXPECT_THAT(taken.message, HasSubstr("outbox_events_id_key"));
  EXPECT_THAT(taken.message, Not(HasSubstr("secret")));
  const auto hostile =
      mariadb_error(1062, "Duplicate entry '' for key 'My Secret'' for key 'PRIMARY'", "x");
  EXPECT_THAT(hostile.message, Not(HasSubstr("Secret")));
}

// Literals.

TEST(MariadbLiterals, Quotes_backslashes_and_nul_are_escaped_and_nothing_else) {
  EXPECT_EQ(text_literal("it's", Quoting::backslashes), R"('it\'s')");
  EXPECT_EQ(text_literal("a\\' OR 1=1 -- ", Quoting::backslashes), R"('a\\\' OR 1=1 -- ')");
  EXPECT_EQ(text_literal(std::string_view("a\0b", 3), Quoting::backslashes), R"('a\0b')");
  EXPECT_EQ(text_literal("ü\n\"%", Quoting::backslashes), "'ü\n\"%'");
  EXPECT_EQ(bytes_literal("\xff'", Quoting::backslashes), "_binary'\xff\\''");
}

TEST(MariadbLiterals, On_anybodys_session_they_are_hexadecimal) {
  EXPECT_EQ(text_literal("a'", Quoting::hexadecimal), "_utf8mb4 x'6127'");
  EXPECT_EQ(text_literal("", Quoting::hexadecimal), "_utf8mb4 x''");
  EXPECT_EQ(bytes_literal("\xff", Quoting::hexadecimal), "x'ff'");
}

TEST(MariadbLiterals, Times_go_there_and_back_with_microseconds) {
  const auto time = parse_datetime("2026-02-03 04:05:06.000007");
  ASSERT_TRUE(time);
  EXPECT_EQ(datetime_text(*time), "2026-02-03 04:05:06.000007");
  EXPECT_FALSE(parse_datetime("2026-02-03T04:05:06.000007"));
  EXPECT_FALSE(parse_datetime("2026-02-03 04:05:06"));
  EXPECT_FALSE(parse_datetime("0000-00-00 00:00:00.000000"));
}

// URLs.

TEST(MariadbUrl, Its_parts_are_decoded) {
  const auto address = parse_url("mariadb://app%40shop:p%3Aw%2F@db.example:3307/sh%20op");
  ASSERT_TRUE(address.ok()) << describe(address.error());
  EXPECT_EQ(address->user, "app@shop");
  EXPECT_EQ(address->password, "p:w/");
  EXPECT_EQ(address->host, "db.example");
  EXPECT_EQ(address->port, 3307U);
  EXPECT_EQ(address->database, "sh op");
}

TEST(MariadbUrl, S16_TLS_is_verified_unless_the_server_is_this_machine_or_it_is_said) {
  EXPECT_TRUE(parse_url("mariadb://u@db.example/d")->tls);
  EXPECT_FALSE(parse_url("mariadb://u@localhost/d")->tls);
  EXPECT_FALSE(parse_url("mariadb://u@127.0.0.1:4000/d")->tls);
  EXPECT_FALSE(parse_url("mariadb://u@[::1]:4000/d")->tls);
  EXPECT_FALSE(parse_url("mariadb://u@db.example/d?tls=off")->tls);
  EXPECT_TRUE(parse_url("mariadb://u@127.0.0.1/d?tls=verify&tls_ca=/etc/ca.pem")->tls);
  EXPECT_EQ(parse_url("mariadb://u@db/d?tls_ca=/etc/ca.pem")->tls_ca, "/etc/ca.pem");
  EXPECT_EQ(parse_url("mariadb://u@/d?socket=/run/my.sock")->socket, "/run/my.sock");
}

TEST(MariadbUrl, Each_of_several_hosts_has_its_own_port_and_default_for_tls) {
  const auto hosts = parse_hosts("mysql://u:a,b@db.example,[::1]:4000/d?tls_ca=/a,b@c").value();
  ASSERT_EQ(hosts.size(), 2U);
  EXPECT_EQ(hosts[0], parse_url("mysql://u:a,b@db.example/d?tls_ca=/a,b@c").value());
  EXPECT_EQ(hosts[1], parse_url("mysql://u:a,b@[::1]:4000/d?tls_ca=/a,b@c").value());
  for (const auto* url : {"", "mysql://a,b/d", "mysql://u@a,/d", "mysql://u@a,b:x/d"})
    EXPECT_FALSE(parse_hosts(url).ok()) << url;
}

TEST(MariadbUrl, One_that_cannot_be_used_is_refused_without_being_shown) {
  for (const auto* url :
       {"mariadb://", "postgresql://u@h/d", "mariadb://h/d", "mariadb://@h/d",
        "mariadb://u:secret@h", "mariadb://u:secret@h/", "mariadb://u:secret@/d",
        "mariadb://u:secret@h:0/d", "mariadb://u:secret@h:99999/d", "mariadb://u:secret@h:x/d",
        "mariadb://u:secret%2@h/d", "mariadb://u:secret%00@h/d", "mariadb://u:secret@h/d?tls=maybe",
        "mariadb://u:secret@h/d?timeout=3", "mariadb://u:secret@[::1/d"}) {
    const auto parsed = parse_url(url);
    ASSERT_FALSE(parsed.ok()) << url;
    EXPECT_EQ(parsed.error().code, ErrorCode::config_invalid);
    EXPECT_THAT(parsed.error().message, Not(HasSubstr("secret")));
  }
}

// Scripts.

TEST(MariadbScript, Statements_end_where_the_shell_ends_them) {
  const auto statements = statements_of(R"(-- A comment; with a semicolon.
CREATE TABLE a (
  b INT);

DELIMITER //
CREATE TRIGGER t BEFORE INSERT ON a FOR EACH ROW
BEGIN
  SET NEW.b = 1;
END
//
DELIMITER ;
DROP TABLE a;
)");

  EXPECT_THAT(statements, ElementsAre("CREATE TABLE a (\n  b INT)\n",
                                      "CREATE TRIGGER t BEFORE INSERT ON a FOR EACH ROW\nBEGIN\n"
                                      "  SET NEW.b = 1;\nEND\n\n",
                                      "DROP TABLE a\n"));
}

}  // namespace
}  // namespace postrider::store::mariadb
