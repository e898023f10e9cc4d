#include "connectors/redis/redis_cluster.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/url.hpp"

namespace postrider::redis {
namespace {

/// Nodes behind one address leave their host out.
std::string announced_host(std::string_view host, const broker::ServerAddress& sender) {
  return host.empty() || host == "?" ? sender.host : std::string(host);
}

}  // namespace

// CRC-16/XMODEM of the key or of its hash tag, modulo the number of slots.
std::uint16_t slot_of(std::string_view key) {
  const auto open = key.find('{');
  const auto close = key.find('}', open);
  if (close != std::string_view::npos && close > open + 1)
    key = key.substr(open + 1, close - open - 1);
  unsigned crc = 0;
  for (const char byte : key) {
    crc ^= unsigned{static_cast<unsigned char>(byte)} << 8U;
    for (int bit = 0; bit < 8; ++bit)
      crc = (crc << 1U) ^ ((crc & 0x8000U) != 0 ? 0x1021U : 0U);
  }
  return static_cast<std::uint16_t>(crc % 16384U);
}

std::optional<Redirection> parse_redirection(std::string_view error,
                                             const broker::ServerAddress& sender) {
  const bool asking = error.starts_with("ASK ");
  if (!asking && !error.starts_with("MOVED ")) return std::nullopt;
  // An IPv6 address has no brackets here.
  const auto endpoint = error.substr(error.rfind(' ') + 1);
  const auto host = endpoint.substr(0, endpoint.rfind(':'));
  const auto port = split_host_and_port(endpoint.substr(host.size())).value_or(HostAndPort{}).port;
  if (!port) return std::nullopt;
  return Redirection{{announced_host(host, sender), *port}, asking};
}

void KnownNodes::learn(const Reply& shards, const broker::ServerAddress& sender, bool tls) {
  std::vector<broker::ServerAddress> nodes;
  for (const auto& shard : shards.elements) {
    for (const auto& node : shard.field("nodes").elements) {
      const auto port = static_cast<std::uint16_t>(node.field(tls ? "tls-port" : "port").integer);
      if (port != 0) nodes.push_back({announced_host(node.field("endpoint").text, sender), port});
    }
  }
  if (nodes.size() < 2) return;  // A node that was removed from its cluster knows only itself.
  std::ranges::sort(nodes);      // Callers take turns, so every sender must give the same order.
  const MutexLock lock(mutex_);
  nodes_ = std::move(nodes);
}

std::vector<broker::ServerAddress> KnownNodes::after(std::vector<broker::ServerAddress> seeds) {
  const MutexLock lock(mutex_);
  for (const auto& node : nodes_) {
    if (std::ranges::find(seeds, node) == seeds.end()) seeds.push_back(node);
  }
  return seeds;
}

}  // namespace postrider::redis
