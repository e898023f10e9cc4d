#pragma once
/// \file
/// Recognizes the certificate authority that a MySQL server generates for itself.

#include <string>

namespace postrider::config {

/// Tells whether `path` is a PEM file with such a CA and no other. That CA signs one server
/// certificate, which names no host. A file that cannot be read gives false.
[[nodiscard]] bool is_generated_mysql_ca(const std::string& path);

}  // namespace postrider::config
