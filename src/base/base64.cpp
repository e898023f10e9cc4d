#include "base/base64.hpp"

#include <openssl/evp.h>

#include <cstddef>
#include <limits>

#include "base/assert.hpp"

namespace postrider {
namespace {

/// OpenSSL counts in `int`.
constexpr std::size_t max_base64_bytes = std::numeric_limits<int>::max();

}  // namespace

std::string encode_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '\0');
  POSTRIDER_ASSERT(text.size() <= max_base64_bytes);
  // It also writes the NUL behind the text.
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                  reinterpret_cast<const unsigned char*>(bytes.data()),
                  static_cast<int>(bytes.size()));
  return text;
}

std::optional<std::string> decode_base64(std::string_view text) {
  if (text.empty()) return std::string();
  if (text.size() % 4 != 0 || text.size() > max_base64_bytes) return std::nullopt;
  std::string bytes(text.size() / 4 * 3, '\0');
  if (EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                      reinterpret_cast<const unsigned char*>(text.data()),
                      static_cast<int>(text.size())) < 0) {
    return std::nullopt;
  }
  if (text.ends_with('=')) bytes.pop_back();
  if (text.ends_with("==")) bytes.pop_back();
  // OpenSSL also takes white space, misplaced padding, and spare bits that are not zero.
  if (encode_base64(bytes) != text) return std::nullopt;
  return bytes;
}

}  // namespace postrider
