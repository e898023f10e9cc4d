#include "config/generated_ca.hpp"

#include <filesystem>
#include <fstream>
#include <string_view>

#include "base/base64.hpp"

namespace postrider::config {

bool is_generated_mysql_ca(const std::string& path) {
  constexpr std::size_t max_file_bytes = std::size_t{1} << 20U;
  constexpr std::string_view end_of_name = "_Auto_Generated_CA_Certificate";
  std::error_code unreadable;  // The size is then the largest number, also for a pipe.
  if (std::filesystem::file_size(path, unreadable) > max_file_bytes) return false;
  std::ifstream file(path);
  bool found = false;
  std::string encoded;
  for (std::string line; std::getline(file, line);) {
    if (line.ends_with('\r')) line.pop_back();
    if (line.starts_with("-----BEGIN")) {
      encoded.clear();
    } else if (line.starts_with("-----END")) {
      found = decode_base64(encoded).value_or("").find(end_of_name) != std::string::npos;
      if (!found) return false;
    } else {
      encoded += line;
    }
  }
  return found;
}

}  // namespace postrider::config
