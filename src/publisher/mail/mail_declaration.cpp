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
