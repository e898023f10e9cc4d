#pragma once
/// \file
/// Connects the keys of a table [routes.NAME] with the fields of a destination's options. A
/// destination lists its keys once, in one function, which serves both `describe_keys` and
/// `read_keys`.

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/message_format.hpp>

#include "config/spec/key_spec.hpp"

namespace postrider::registry {

using namespace std::chrono_literals;

enum class Secrecy : std::uint8_t {
  none,
  expands,  ///< `${NAME}` is replaced, and the resulting value is never shown
  secret,   ///< the same, and a value that is written in the file is masked too
};

/// Each function declares one key, whose default is the present value of `field`. If the route sets
/// the key, the function then stores the value in `field`. The loader has already checked the value
/// against the declared type and range. A description consists of complete sentences.
class KeyBinder {
 public:
  /// Borrows `values`.
  explicit KeyBinder(const config::KeyValues& values) : values_(&values) {}

  /// Puts the keys that follow into the table [routes.NAME].
  void table(std::string_view name);

  void text(std::string_view name, std::string& field, std::int64_t max_bytes,
            std::string_view description, Secrecy secrecy = Secrecy::none);
  void list(std::string_view name, std::vector<std::string>& field, std::int64_t max_size,
            std::string_view description, Secrecy secrecy = Secrecy::none);
  void boolean(std::string_view name, bool& field, std::string_view description);
  void duration(std::string_view name, milliseconds& field, milliseconds min, milliseconds max,
                std::string_view description);
  void file(std::string_view name, std::string& field, std::string_view description);
  /// `postrider doctor` warns if every user of the machine can read this file.
  void secret_file(std::string_view name, std::string& field, std::string_view description);

  template <class Integer>
  void integer(std::string_view name, Integer& field, std::int64_t min, std::int64_t max,
               std::string_view description) {
    bind(name, field, config::KeyType::integer, min, max, description);
  }

  /// The key accepts the `to_string` of each of `values`.
  template <class Enum>
  void choice(std::string_view name, Enum& field, const std::vector<Enum>& values,
              std::string_view description) {
    std::string chosen(to_string(field));
    auto& spec = bind(name, chosen, config::KeyType::choice, 0, 0, description);
    for (const auto value : values) {
      spec.choices.emplace_back(to_string(value));
      if (spec.choices.back() == chosen) field = value;
    }
  }

  /// Declares `ca_file`.
  void ca_file(std::string& field);
  /// Declares `certificate_file` and `key_file`.
  void client_certificate(std::string& certificate_file, std::string& key_file);
  /// Declares `format` and `source`.
  void format(FormatOptions& options);

  [[nodiscard]] const std::vector<config::KeySpec>& specs() const { return specs_; }

 private:
  template <class Field>
  config::KeySpec& bind(std::string_view name, Field& field, config::KeyType type, std::int64_t min,
                        std::int64_t max, std::string_view description) {
    auto& spec = specs_.emplace_back();
    spec.section = section_;
    spec.name = name;
    spec.type = type;
    spec.least = min;
    spec.most = max;
    spec.purpose = description;
    spec.default_value = config::builders::shown(field);
    const auto given = values_->find(section_ + "." + spec.name);
    if (given != values_->end()) config::builders::assign(field, given->second);
    return spec;
  }

  const config::KeyValues* values_;
  std::string section_;
  std::vector<config::KeySpec> specs_;
};

/// Returns the keys that `bind_keys` declares, with the defaults of `Options`.
template <class Options>
std::vector<config::KeySpec> describe_keys(void (*bind_keys)(KeyBinder&, Options&)) {
  const config::KeyValues none;
  KeyBinder binder(none);
  Options defaults;
  bind_keys(binder, defaults);
  return binder.specs();
}

/// Returns the default `Options` with the fields replaced for which `values` has a value.
template <class Options>
Options read_keys(void (*bind_keys)(KeyBinder&, Options&), const config::KeyValues& values) {
  KeyBinder binder(values);
  Options options;
  bind_keys(binder, options);
  return options;
}

}  // namespace postrider::registry
