#include "registry/key_binder.hpp"

namespace postrider::registry {
namespace {

constexpr std::int64_t max_path_bytes = 4096;

void set_secrecy(config::KeySpec& spec, Secrecy secrecy) {
  spec.expands = secrecy != Secrecy::none;
  spec.secret = secrecy == Secrecy::secret;
}

}  // namespace

void KeyBinder::table(std::string_view name) {
  section_ = std::string("routes.").append(name);
}

void KeyBinder::text(std::string_view name, std::string& field, std::int64_t max_bytes,
                     std::string_view description, Secrecy secrecy) {
  set_secrecy(bind(name, field, config::KeyType::text, 1, max_bytes, description), secrecy);
}

void KeyBinder::list(std::string_view name, std::vector<std::string>& field, std::int64_t max_size,
                     std::string_view description, Secrecy secrecy) {
  set_secrecy(bind(name, field, config::KeyType::texts, 1, max_size, description), secrecy);
}

void KeyBinder::boolean(std::string_view name, bool& field, std::string_view description) {
  bind(name, field, config::KeyType::boolean, 0, 0, description);
}

void KeyBinder::duration(std::string_view name, milliseconds& field, milliseconds min,
                         milliseconds max, std::string_view description) {
  bind(name, field, config::KeyType::duration, min.count(), max.count(), description);
}

void KeyBinder::file(std::string_view name, std::string& field, std::string_view description) {
  text(name, field, max_path_bytes, description);
}

void KeyBinder::secret_file(std::string_view name, std::string& field,
                            std::string_view description) {
  file(name, field, description);
  specs_.back().names_secret_file = true;
}

void KeyBinder::ca_file(std::string& field) {
  file("ca_file", field,
       "A file of CA certificates for TLS. By default the system's CAs are trusted.");
}

void KeyBinder::client_certificate(std::string& certificate_file, std::string& key_file) {
  file("certificate_file", certificate_file, "The client certificate for TLS.");
  secret_file("key_file", key_file, "The private key of the client certificate.");
}

void KeyBinder::format(FormatOptions& options) {
  const std::vector<MessageFormat> formats(message_formats.begin(), message_formats.end());
  choice("format", options.kind, formats, "The format in which events are sent.");
  text("source", options.source, 255, "The CloudEvents source attribute, as a URI.");
}

}  // namespace postrider::registry
