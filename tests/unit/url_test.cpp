#include "base/url.hpp"

#include <gtest/gtest.h>

#include "base/percent_encoding.hpp"

namespace postrider {
namespace {

TEST(Url, A_host_is_read_with_and_without_port_and_brackets) {
  const auto named = split_host_and_port("db.example").value();
  EXPECT_EQ(named.host, "db.example");
  EXPECT_FALSE(named.bracketed);
  EXPECT_EQ(named.port, std::nullopt);
  EXPECT_EQ(split_host_and_port("db.example:65535").value().port, 65535);
  const auto address = split_host_and_port("[::1]:1").value();
  EXPECT_EQ(address.host, "::1");
  EXPECT_TRUE(address.bracketed);
  EXPECT_EQ(address.port, 1);
  EXPECT_EQ(split_host_and_port("[::1]").value().port, std::nullopt);
  EXPECT_EQ(split_host_and_port("").value().host, "");
}

TEST(Url, What_follows_a_host_must_be_a_port) {
  for (const auto* text : {"db:", "db:0", "db:65536", "db:-1", "db:+1", "db: 1", "db:1x", "db:1:2",
                           "::1", "[::1", "[::1]:", "[::1]80", "[::1]]"}) {
    EXPECT_FALSE(split_host_and_port(text).has_value()) << text;
  }
}

TEST(Url, A_query_tells_an_empty_value_from_none) {
  const auto parameters = query_parameters("a=1=%41&&b&c=&");
  ASSERT_EQ(parameters.size(), 3U);
  EXPECT_EQ(parameters[0].text, "a=1=%41");
  EXPECT_EQ(parameters[0].name, "a");
  EXPECT_EQ(parameters[0].value, "1=%41");
  EXPECT_EQ(parameters[1].name, "b");
  EXPECT_EQ(parameters[1].value, std::nullopt);
  EXPECT_EQ(parameters[2].value, "");
}

TEST(Url, Encoding_touches_only_what_was_asked_for) {
  EXPECT_EQ(uri_encoded("a/b c~\xff"), "a%2Fb%20c~%FF");
  EXPECT_EQ(uri_encoded("a/b c", "/"), "a/b%20c");
  EXPECT_EQ(with_encoded("p@ss%20word", "@:"), "p%40ss%20word");
}

}  // namespace
}  // namespace postrider
