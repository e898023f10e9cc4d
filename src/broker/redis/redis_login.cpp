#include "broker/redis/redis_login.hpp"

#include "broker/common/option_checks.hpp"
#include "broker/redis/redis_errors.hpp"

namespace postrider::redis {
namespace {

constexpr std::uint16_t default_port = 6379;

Result<broker::ServerUrl> parse_url(std::string_view text) {
  if (text.starts_with("rediss://")) {
    return broker::bad_url(
        "rediss:// is not supported: hiredis 0.14 has no TLS. Run a TLS tunnel such as stunnel on "
        "this host and point redis:// at it.");
  }
  if (!text.starts_with("redis://")) return broker::bad_url("The URL must begin with redis://.");
  auto url = broker::parse_server_url(text, default_port);
  if (url && url->path.find_first_not_of("0123456789") != std::string::npos) {
    return broker::bad_url("The URL's path must be a database number; name the key in `stream`.");
  }
  return url;
}

Result<Connection> log_in(const broker::ServerUrl& url, const broker::ServerAddress& server,
                          milliseconds patience) {
  const auto deadline = Deadline::after(patience);
  auto connection = Connection::open(server, patience);
  if (!connection) return connection;

  // Unlike ROLE and CLIENT SETNAME, HELLO needs no permission.
  const auto user = url.user.empty() ? "default" : url.user;
  const bool anonymous = url.user.empty() && url.password.empty();
  const auto hello = connection->call(
      anonymous ? Command{"HELLO", "2", "SETNAME", "postrider"}
                : Command{"HELLO", "2", "AUTH", user, url.password, "SETNAME", "postrider"},
      deadline);
  if (!hello) return hello.error();
  if (hello->field("role").text != "master") return find_error("READONLY ").error("redis");

  if (url.path.empty()) return connection;
  if (auto chosen = connection->call({"SELECT", url.path}, deadline); !chosen)
    return chosen.error();
  return connection;
}

}  // namespace

std::vector<std::string> faults_of(const RedisConnectionOptions& options) {
  std::vector<std::string> faults;
  if (const auto url = parse_url(options.url); !url) faults.push_back(url.error().message);
  broker::check_timeout("connect_timeout", options.connect_timeout, faults);
  return faults;
}

Result<Connection> connect_to_primary(const RedisConnectionOptions& options, std::size_t turn) {
  const auto url = parse_url(options.url);
  if (!url) return url.error();
  Error failure;
  for (std::size_t i = 0; i < url->servers.size(); ++i) {
    const auto& server = url->servers[(turn + i) % url->servers.size()];
    auto connection = log_in(*url, server, options.connect_timeout);
    if (connection) return connection;
    if (i == 0 || failure.disposition != Disposition::stop) failure = connection.error();
  }
  // No message was sent, so none is in doubt or at fault.
  if (failure.disposition != Disposition::stop) failure.disposition = Disposition::retry;
  return failure;
}

}  // namespace postrider::redis
