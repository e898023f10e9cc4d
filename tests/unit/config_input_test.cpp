// Configurations as people type, paste and save them, and as container platforms pass them.

#include <gmock/gmock.h>

#include "config/declared_sagas.hpp"
#include "config/store_url.hpp"
#include "unit/config_fixture.hpp"

namespace postrider::config {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;
using Pairs = std::vector<std::pair<std::string, std::string>>;

std::string route_to(const std::string& url) {
  return "[[routes]]\nname = 'r'\nto = '" + url + "'\n";
}

TEST_F(ConfigTest, variables_may_spell_numbers_switches_and_lists_in_the_usual_ways) {
  variables_ = {{"POSTRIDER_RELAY_BATCH", " 1_000\r"},    {"POSTRIDER_WORKER_CONCURRENCY", "010"},
                {"POSTRIDER_SECURITY_STRICT", "Yes"},     {"POSTRIDER_LOG_LEVEL", "DEBUG"},
                {"POSTRIDER_WORKER_QUEUES", "mail, sms"}, {"POSTRIDER_STORE", "SQLITE:a.db\r"}};
  const auto loaded = load_text("");
  ASSERT_THAT(loaded.problems, IsEmpty());
  EXPECT_EQ(loaded.settings.relay.batch, 1000U);
  EXPECT_EQ(loaded.settings.worker.concurrency, 10U);
  EXPECT_TRUE(loaded.settings.security.strict);
  EXPECT_EQ(loaded.settings.log_level, Severity::debug);
  EXPECT_THAT(loaded.settings.worker_queues, ElementsAre("mail", "sms"));
  EXPECT_EQ(loaded.settings.store, "sqlite:a.db");

  for (const auto* ambiguous : {"1,000", "1.000"}) {
    variables_ = {{"POSTRIDER_RELAY_BATCH", ambiguous}};
    EXPECT_THAT(problems(""), ElementsAre(HasSubstr("Give a whole number")));
  }
}

TEST_F(ConfigTest, a_secret_is_read_without_what_an_editor_adds) {
  const auto store_with = [&](const std::string& content) {
    return "store = 'postgres://u:${file:" + write("secret", content) + "}@h/d'";
  };
  for (const auto* content : {"s3", "s3\r\n", "\xEF\xBB\xBFs3\n", "s3\n\n", "\r\ns3\r\n  \r\n"}) {
    EXPECT_EQ(load_text(store_with(content)).settings.store, "postgres://u:s3@h/d");
  }
  EXPECT_EQ(load_text(store_with(" s3 \n")).settings.store, "postgres://u:%20s3%20@h/d");
  EXPECT_THAT(findings(store_with("s3 \n")), ElementsAre(StartsWith("secret_with_spaces")));
  EXPECT_THAT(problems(store_with("\xFF\xFEs")), ElementsAre(HasSubstr("UTF-16")));
  variables_["PW"] = "s3\n";
  EXPECT_EQ(load_text("store = 'postgres://u:${PW}@h/d'").settings.store, "postgres://u:s3@h/d");
}

TEST_F(ConfigTest, a_value_is_encoded_according_to_its_place_in_the_url) {
  const std::vector<std::array<std::string, 3>> rows = {
      {"redis://${V}", "cache:6379", "redis://cache:6379"},
      {"kafka://${V}", "a:9092,[::1]:9092", "kafka://a:9092,[::1]:9092"},
      {"amqp://u:${V}@mq/", "p:/@", "amqp://u:p%3A%2F%40@mq/"},
      {"nats://${V}@mq", "p:/@", "nats://p%3A%2F%40@mq"},
      {"amqp://u:p@${V}/x", "mq:5672", "amqp://u:p@mq:5672/x"},
      {"amqp://mq/${V}", "/", "amqp://mq/%2F"},
      {"postgresql://u@${V}/d", "/run/pg", "postgresql://u@%2Frun%2Fpg/d"},
      {"postgresql://${V}/d", "::1", "postgresql://%3A%3A1/d"},
      {"https://h/${V}", "hooks/a b", "https://h/hooks/a%20b"},
      {"https://h/${V}/in", "/hooks/a", "https://h/hooks/a/in"},
      {"https://h${V}", "/hooks/a", "https://h/hooks/a"},
      {"https://h/in?k=${V}", "a/&", "https://h/in?k=a%2F%26"},
      {"file:///${V}/out", "var/log", "file:///var/log/out"},
      {" HTTPS://h/${V} ", "A", "https://h/A"},
  };
  for (const auto& [written, value, expected] : rows) {
    variables_["V"] = value;
    EXPECT_THAT(findings(route_to(written)), IsEmpty()) << written;
    EXPECT_EQ(load_text(route_to(written)).settings.routes.at(0).route.destination, expected);
  }
}

TEST_F(ConfigTest, a_slash_later_in_a_path_stays_encoded_with_a_warning) {
  variables_["V"] = "c4n4ry/b";
  const auto text = route_to("https://h/projects/${V}/in");
  EXPECT_EQ(load_text(text).settings.routes.at(0).route.destination,
            "https://h/projects/c4n4ry%2Fb/in");
  EXPECT_THAT(findings(text),
              ElementsAre(AllOf(StartsWith("url_value_encoded"), HasSubstr("${V} holds"),
                                Not(HasSubstr("c4n4ry")))));
}

TEST_F(ConfigTest, what_references_put_into_a_path_is_masked) {
  variables_ = {{"HOST", "h:1"}, {"TOKEN", "c4n4ry"}, {"URL", "https://h/c4n4ry/x"}};
  for (const auto& [written, masked] :
       Pairs{{"https://${HOST}/a/${TOKEN}/b", "https://h:1/a/***/b"},
             {"${URL}", "https://h/***"},
             {"${URL}/in", "https://h/***/in"}}) {
    EXPECT_EQ(load_text(route_to(written)).settings.routes.at(0).masked_destination, masked);
  }
}

TEST_F(ConfigTest, patterns_and_urls_that_are_taken_literally_are_refused) {
  const auto with_pattern = [&](const std::string& pattern) {
    return route_to("stdout:") + "events = ['" + pattern + "']";
  };
  for (const auto& [pattern, advice] : Pairs{{"order.placed ", "Remove the spaces"},
                                             {" order.*", "Remove the spaces"},
                                             {"order.placed\xC2\xA0", "invisible"},
                                             {"order.placed, order.paid", "a string of its own"},
                                             {"order.#", "order.* for a prefix"},
                                             {"order.>", "order.* for a prefix"},
                                             {"#", "* for all"},
                                             {"order.", "order.* for a prefix"},
                                             {"order.%", "order.* for a prefix"}}) {
    EXPECT_THAT(problems(with_pattern(pattern)),
                ElementsAre(AllOf(HasSubstr("route r: the event pattern"), HasSubstr(advice))));
  }
  for (const auto* sound :
       {"*", "order.*", "OrderPlaced", "App\\Event\\Paid", "Fault<T>", "a:b/c"}) {
    EXPECT_THAT(problems(with_pattern(sound)), IsEmpty()) << sound;
    EXPECT_THAT(findings(with_pattern(sound)), IsEmpty()) << sound;
  }
  for (const auto* unusual : {"Order Placed", "Shop.Paid, Shop.Contracts", ".shop.Paid", "50%"}) {
    EXPECT_THAT(problems(with_pattern(unusual)), IsEmpty()) << unusual;
    EXPECT_THAT(findings(with_pattern(unusual)), ElementsAre(StartsWith("pattern_misspelt")));
  }
  EXPECT_THAT(problems(route_to("file:{type}.jsonl")), ElementsAre(HasSubstr("not replaced")));
}

TEST_F(ConfigTest, a_retention_without_a_unit_is_refused) {
  for (const std::string key : {"events", "keys", "receipts", "workers", "removed_routes"}) {
    for (const auto* value : {" = 30", " = ' 30'"}) {
      EXPECT_THAT(problems("retention." + key + value),
                  ElementsAre(HasSubstr(key + R"( is 30 without a unit. Write "30d")")));
    }
    EXPECT_THAT(problems("retention." + key + " = '30s'"), IsEmpty());
  }
  variables_["POSTRIDER_RETENTION_KEYS"] = "30";
  EXPECT_THAT(problems(""), ElementsAre(HasSubstr("without a unit")));
}

TEST_F(ConfigTest, an_absolute_sqlite_path_that_was_meant_to_be_relative_is_refused) {
  EXPECT_THAT(problems("store = 'sqlite:///no-such.db'"),
              ElementsAre(HasSubstr("Write sqlite:no-such.db")));
  EXPECT_THAT(problems("store = 'sqlite:///var/lib/no-such.db'"), IsEmpty());
}

TEST_F(ConfigTest, a_deep_key_is_refused_but_dots_in_strings_and_comments_are_not_counted) {
  std::string dots;
  for (int i = 0; i < 100'000; ++i)
    dots += "a.";
  for (const auto& text : {"[" + dots + "a]", dots + "a = 1", "x = {" + dots + "a = 1}",
                           "x = {s = '''a'''', t = \"\\\"#\", " + dots + "a = 1}"}) {
    EXPECT_THAT(problems("\n" + text), ElementsAre(HasSubstr("line 2 has a key with more than")));
    EXPECT_THAT(load_sagas(write("sagas.toml", text)).error().message, HasSubstr("dotted parts"));
  }
  dots.resize(60);
  EXPECT_THAT(problems("# it's " + dots + "\n[relay]\nname = \"\\\"" + dots +
                       "\"\n[worker]\nname = '''\n" + dots + "'''\n"),
              IsEmpty());
}

TEST_F(ConfigTest, a_file_that_is_no_configuration_is_refused_briefly) {
  std::string text;
  for (int i = 0; i < 50'000; ++i)
    text += "key" + std::to_string(i) + " = 1\n";
  EXPECT_EQ(problems(text).size(), 101U);
  EXPECT_LT(problems(std::string(900'000, 'k') + " = 1").at(0).size(), 400U);
  EXPECT_THAT(problems("\xFF\xFEs"), ElementsAre(HasSubstr("UTF-16")));
  EXPECT_THAT(load_sagas("/dev/zero").error().message, HasSubstr("larger than"));
}

TEST_F(ConfigTest, keys_set_the_members_that_have_other_names) {
  variables_["POSTRIDER_RELAY_PROBE_MAX"] = "9s";
  const auto loaded = load_text(
      "[relay]\nprobe_min = '2s'\nsettle_timeout = '3s'\n" + route_to("https://h/") +
      "[routes.http]\nmax_retry_after = '4s'\n[[schedules]]\nname = 's'\ncron = '@daily'\n"
      "type = 't'\nmissed = 'all'\nmax_missed = 5\n");
  ASSERT_THAT(loaded.problems, IsEmpty());
  EXPECT_EQ(loaded.settings.relay.probe_least, milliseconds(2000));
  EXPECT_EQ(loaded.settings.relay.probe_most, milliseconds(9000));
  EXPECT_EQ(loaded.settings.relay.settle_patience, milliseconds(3000));
  EXPECT_EQ(
      destination_value<std::int64_t>(loaded.settings.routes.at(0), "routes.http.max_retry_after"),
      4000);
  EXPECT_EQ(loaded.settings.schedules.at(0).schedule.most_missed, 5);
}

TEST_F(ConfigTest, messages_name_the_key_and_not_its_member) {
  EXPECT_THAT(problems("[relay]\nprobe_max = 'x'"), ElementsAre(HasSubstr("relay.probe_max is")));
  EXPECT_THAT(problems("[relay]\nprobe_max = '1ms'"), ElementsAre(HasSubstr("probe_max is")));
  EXPECT_THAT(problems("[relay]\nprobe_min = '1m'"), ElementsAre(HasSubstr("probe_max is")));
  EXPECT_THAT(problems("[relay]\nprobe_most = 1"), ElementsAre(HasSubstr("probe_most is unknown")));
  EXPECT_THAT(problems("[[schedules]]\nname = 's'\ncron = '@daily'\ntype = 't'\nmax_missed = 5"),
              ElementsAre(StartsWith("5: schedule s: max_missed: it needs")));
}

TEST(StoreUrl, is_translated_from_the_spelling_of_frameworks) {
  const Pairs rows = {
      {"postgresql+psycopg://u:p@h/d", "postgresql://u:p@h/d"},
      {"postgis://u:p?w@h/d?sslmode=require", "postgresql://u:p?w@h/d?sslmode=require"},
      {"postgres:///d?host=/run/pg&options=-c%20a", "postgres:///d?host=/run/pg&options=-c%20a"},
      {"postgresql+asyncpg://h/d?ssl=require", "postgresql://h/d?sslmode=require"},
      {"postgresql://h/d?ssl=true", "postgresql://h/d?ssl=true"},
      {"postgresql://h/d?schema=public&connection_limit=5", "postgresql://h/d"},
      {"pgsql://h/d?serverVersion=16&charset=utf8", "postgresql://h/d"},
      {"jdbc:postgresql://h:1/d?user=u&password=a+b=&ssl=true&ApplicationName=x",
       "postgresql://h:1/d?user=u&password=a%20b%3D&sslmode=verify-full&application_name=x"},
      {"mysql+pymysql://u:p@h/d?charset=utf8mb4", "mariadb://u:p@h/d"},
      {"mysql://u@h/d?unix_socket=/s&ssl-mode=REQUIRED", "mariadb://u@h/d?socket=/s&tls=verify"},
      {"mysql://u@h/d?sslMode=VERIFY_CA&ssl_ca=/ca", "mariadb://u@h/d?tls=verify&tls_ca=/ca"},
      {"mysql://u@h/d?sslMode=DISABLED&useSSL=true", "mariadb://u@h/d?tls=off&tls=verify"},
      {"mysql://u@h/d?sslMode=VERIFY_IDENTITY&useSSL=false", "mariadb://u@h/d?tls=verify"},
      {"mysql://u@h/d?ssl-mode=PREFERRED", "mariadb://u@h/d?tls=preferred"},
      {"mysql://u@h/d?tls=skip-verify", "mariadb://u@h/d?tls=required"},
      {"jdbc:mariadb://h/d?user=u&password=p@/&useSSL=false", "mariadb://u:p%40%2F@h/d?tls=off"},
      {"mariadb://u:p@h/d?tls=verify&tls_ca=/ca", "mariadb://u:p@h/d?tls=verify&tls_ca=/ca"},
      {"sqlite+aiosqlite:///app.db?timeout=5", "sqlite:app.db"},
      {"sqlite+pysqlite:////var/app.db", "sqlite:/var/app.db"},
      {"jdbc:sqlite:/var/app.db", "sqlite:/var/app.db"},
      {"sqlite:///var/a?.db", "sqlite:///var/a?.db"},
  };
  for (const auto& [written, expected] : rows) {
    const auto store = translate_store_url(written, WrittenFor::postrider);
    ASSERT_TRUE(store.ok()) << written << ": " << store.error().message;
    EXPECT_EQ(store->url, expected);
  }
}

TEST_F(ConfigTest, a_parameter_that_cannot_be_used_is_named_unless_it_may_be_a_password) {
  for (const auto& [url, message] :
       Pairs{{"postgresql://u:c4n4ry@h/d?sslmod=require", "'sslmod'. Did you mean sslmode?"},
             {"mysql://u@h/d?init_command=c4n4ry", "'init_command'"},
             {"mysql://u@h/d?sslMode=SOMETIMES", "'sslMode'"},
             {"mysql://u:a?c4n4ry=b@h/d", "%3F"},
             {"postgresql://h/d?password=a&c4n4ry", "%26"}}) {
    EXPECT_THAT(problems("store = '" + url + "'"),
                ElementsAre(AllOf(HasSubstr(message), Not(HasSubstr("c4n4ry")))));
  }
  EXPECT_THAT(findings("store = 'mysql://u@h/d?charset=utf8&pool=5'"),
              ElementsAre(HasSubstr("are ignored: charset, pool.")));
}

TEST_F(ConfigTest, the_schema_of_a_url_applies_unless_one_is_configured) {
  const std::string store = "store = 'postgresql://h/d?currentSchema=shop,public'\n";
  EXPECT_EQ(load_text(store).settings.names.schema, "shop");
  EXPECT_EQ(load_text(store + "schema = 'outbox'").settings.names.schema, "outbox");
  EXPECT_THAT(problems("store = 'postgresql://h/d?schema=a;b'"), ElementsAre(HasSubstr("schema")));
}

TEST_F(ConfigTest, database_url_is_used_only_when_no_store_is_named) {
  variables_["DATABASE_URL"] = "sqlite:///db.sqlite3";
  EXPECT_EQ(load_text("").settings.store, "sqlite:db.sqlite3");
  EXPECT_THAT(problems("store = '${DATABASE_URL}'"), ElementsAre(HasSubstr("/db.sqlite3")));
  variables_["DATABASE_URL"] = "u:c4n4ry@tcp(h)/d";
  EXPECT_THAT(problems("store = 'sqlite:a.db'"), IsEmpty());
  EXPECT_THAT(problems(""),
              ElementsAre(AllOf(StartsWith("DATABASE_URL: "), Not(HasSubstr("c4n4ry")))));
}

TEST_F(ConfigTest, postrider_to_makes_a_route_that_variables_configure) {
  variables_ = {{"POSTRIDER_TO", "amqp://mq/"},
                {"POSTRIDER_ROUTE_EVENTS", "order.*, cart.*"},
                {"POSTRIDER_ROUTE_AMQP_EXCHANGE", "shop"}};
  EXPECT_THAT(findings(""), IsEmpty());
  const auto route = load_text("").settings.routes.at(0);
  EXPECT_EQ(route.route.name, "all");
  EXPECT_EQ(route.route.destination, "amqp://mq/");
  EXPECT_THAT(route.route.events, ElementsAre("order.*", "cart.*"));
  EXPECT_EQ(destination_value<std::string>(route, "routes.amqp.exchange"), "shop");

  request_.overrides = {{"to", "stdout:", "--to"}};
  EXPECT_EQ(load_text("").settings.routes.at(0).route.destination, "stdout:");
}

TEST_F(ConfigTest, the_routes_of_a_file_are_never_replaced) {
  variables_["POSTRIDER_TO"] = "stdout:";
  EXPECT_THAT(problems(route_to("file:a")), ElementsAre(HasSubstr("instead of POSTRIDER_TO")));
  EXPECT_EQ(load_text(route_to("file:a")).settings.routes.size(), 1U);
  EXPECT_THAT(problems(route_to("${POSTRIDER_TO}")), IsEmpty());
  request_.overrides = {{"to", "stdout:", "--to"}};
  EXPECT_THAT(problems(route_to("file:a")), ElementsAre(HasSubstr("has routes of its own")));
}

TEST_F(ConfigTest, an_unknown_variable_is_warned_about_with_the_one_that_was_meant) {
  for (const auto& [name, advice] : Pairs{{"POSTRIDER_STROE", "mean POSTRIDER_STORE?"},
                                          {"POSTRIDER_BATCH", "mean POSTRIDER_RELAY_BATCH?"},
                                          {"POSTRIDER_ROUTE_WINDOW", "route of POSTRIDER_TO"},
                                          {"POSTRIDER_ADMIN_PORT", ""}}) {
    variables_ = {{name, "c4n4ry"}};
    EXPECT_THAT(findings(""), ElementsAre(AllOf(StartsWith("variable_unknown " + name),
                                                HasSubstr(advice), Not(HasSubstr("c4n4ry")))));
  }
}

TEST_F(ConfigTest, variables_of_kubernetes_workers_and_references_are_not_unknown) {
  for (const auto* name : {"POSTRIDER_SERVICE_HOST", "POSTRIDER_RELAY_SERVICE_PORT_METRICS",
                           "POSTRIDER_PORT", "POSTRIDER_PORT_7678_TCP_ADDR", "POSTRIDER_TEST_RUN",
                           "POSTRIDER_OPERATOR", "POSTRIDER_PW"}) {
    variables_[name] = "tcp://service:7678";
  }
  request_.destinations = false;
  EXPECT_THAT(findings(route_to("amqp://u:${POSTRIDER_PW}@mq/")), IsEmpty());
  variables_ = {{"POSTRIDER_DELIVERY_ID", "1"}, {"POSTRIDER_JOB", "ship"}};
  EXPECT_THAT(findings(""), IsEmpty());
}

}  // namespace
}  // namespace postrider::config
