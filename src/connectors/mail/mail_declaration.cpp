// Declares mail over SMTP to the program.

#include <postrider/publisher/mail.hpp>

#include "registry/declaration.hpp"

namespace postrider::registry {
namespace {

void bind_mail_keys(KeyBinder& keys, MailOptions& mail) {
  keys.table("mail");
  keys.text("from", mail.from, 1024,
            "The sender, such as \"Shop <shop@example.com>\". It is required.", Secrecy::expands);
  keys.integer("connections", mail.connections, 1, MailOptions::max_connections,
               "The maximum number of mails that are sent at the same time.");
  keys.duration("interval", mail.interval, 0ms, MailOptions::max_interval,
                "The minimum time between two mails. 0s means no limit.");
  keys.text("ehlo_name", mail.ehlo_name, 255,
            "The name that is sent in EHLO. The default is the host's name if that is fully "
            "qualified, and otherwise the domain of the sender.",
            Secrecy::expands);
  keys.list("allowed_senders", mail.allowed_senders, 1000,
            "The addresses that a payload may give as its sender. An entry such as "
            "\"@example.com\" allows a whole domain.");
  keys.list("allowed_headers", mail.allowed_headers, 100,
            "The names of the headers that a payload may add, such as \"List-Unsubscribe\".");
  keys.text("oauth_token_url", mail.oauth_token_url, 4096,
            "The OAuth token endpoint. Setting it turns on the XOAUTH2 login.", Secrecy::expands);
  keys.text("oauth_client_id", mail.oauth_client_id, 1024, "The OAuth client's id.",
            Secrecy::expands);
  keys.text("oauth_client_secret", mail.oauth_client_secret, 4096, "The OAuth client's secret.",
            Secrecy::secret);
  keys.text("oauth_refresh_token", mail.oauth_refresh_token, 16384,
            "The mailbox's refresh token. Without it, the client credentials grant is used.",
            Secrecy::secret);
  keys.text("oauth_scope", mail.oauth_scope, 1024, "The scope to request with the token.");
  keys.text("oauth_user", mail.oauth_user, 1024,
            "The mailbox that logs in with the token. The default is the sender's address.",
            Secrecy::expands);
  keys.ca_file(mail.ca_file);
  keys.boolean("plain_text", mail.plain_text,
               "Whether smtp:// is used without STARTTLS, as for a test server.");
  keys.duration(
      "connect_timeout", mail.connect_timeout, 100ms, 10min,
      "The timeout for the connection, the greeting, the TLS handshake and the login together.");
}

#if POSTRIDER_BUILT_MAIL
Result<Destination> mail_destination(const std::string& url, const DestinationOptions& given) {
  auto mail = read_keys(bind_mail_keys, given.values);
  mail.url = url;
  mail.window = given.window;
  mail.rate_group = given.rate_group;
  return validated_destination(url, mail, make_mail_publisher);
}
#endif

}  // namespace

Declaration declare_mail() {
  Declaration mail;
  mail.build_option = "POSTRIDER_WITH_HTTP";
  mail.keys = describe_keys(bind_mail_keys);
  mail.route_defaults = mail_route();
  mail.destination.schemes = {{"smtp", "smtp://…"}, {"smtps", "smtps://…"}};
#if POSTRIDER_BUILT_MAIL
  mail.destination.make = mail_destination;
#endif
  return mail;
}

}  // namespace postrider::registry
