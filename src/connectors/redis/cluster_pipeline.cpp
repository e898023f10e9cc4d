#include "connectors/redis/cluster_pipeline.hpp"

#include <algorithm>
#include <deque>
#include <iterator>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>

#include "base/detached_call.hpp"
#include "base/try.hpp"
#include "connectors/redis/redis_cluster.hpp"
#include "connectors/redis/redis_errors.hpp"
#include "connectors/redis/redis_replication.hpp"

namespace postrider::redis {
namespace {

using broker::ServerAddress;

constexpr milliseconds connecting_poll{5};
constexpr milliseconds node_retry_delay{1'000};

/// Marks an unknown outcome as the node's outage, which uses no attempt of a lone message either.
Outcome blaming_node(Outcome unknown) {
  unknown.answered = unknown.connection_lost = true;
  return unknown;
}

class ClusterPipeline final : public publisher::Pipeline {
 public:
  ClusterPipeline(EventTemplate stream, ClusterAccess access, const ServerAddress& address,
                  std::unique_ptr<NodePipeline> first)
      : stream_(std::move(stream)), access_(std::move(access)), guide_(address) {
    node_at(address).pipeline = std::move(first);
  }

  Result<void> send(const Message& message) override;
  bool begin_run() override {
    run_ = Run::begun;
    return true;
  }
  void end_run() override {
    run_ = Run::none;
    if (auto* node = std::exchange(run_node_, nullptr)) node->pipeline->end_run();
  }
  Result<void> exchange(std::vector<MessageOutcome>& answers, const Bell& bell,
                        milliseconds patience) override;
  Result<std::string> check(const Event* event, Deadline deadline) override {
    const auto& first = node_at(guide_).pipeline;
    return first ? first->check(event, deadline) : connection_ended();
  }

 private:
  enum class Run : std::uint8_t { none, begun, has_head };
  struct Entry {
    Message message;
    std::uint16_t slot = 0;
    Instant expiry;
    bool follower = false;  // Outside its transaction it could overtake, so it is never redirected.
    std::size_t hops = 0;
    std::optional<Redirection> redirection = {};
  };
  struct Node {
    ServerAddress address;
    std::unique_ptr<NodePipeline> pipeline;
    DetachedCall<Result<std::unique_ptr<NodePipeline>>> connection;
    bool connecting = false;
    bool confirms = false;           // It has confirmed a message, and has not failed since.
    std::optional<Outcome> failure;  // This says why it cannot be connected.
    Deadline retry_at = Deadline::after({});
    std::vector<Entry> unsent;
    std::map<AttemptId, Entry> sent;
  };
  struct Slot {
    std::optional<ServerAddress> owner;
    std::size_t under_way = 0;
    bool moved = false;  // New entries are then held, or they would overtake those under way.
    std::vector<Entry> held;
  };

  Node& node_at(const ServerAddress& address);
  Node& node_for(const Entry& entry);
  [[nodiscard]] const Node* confirming_node() const;
  void dispatch(Entry entry);
  Result<void> write(Node& node, const Entry& entry);
  void connect(Node& node);
  void read(Node& node, const Bell& bell);
  void take(Node& node, Entry entry, Outcome outcome);
  void expire(Instant now);
  void distrust(Node& node);
  void disconnect(Node& node, const Error& error);
  void fail_unsent(Node& node, const Outcome& failure);
  void put_off(const Entry& entry, Outcome outcome);
  void finish(const Entry& entry, Outcome outcome);

  const EventTemplate stream_;
  const ClusterAccess access_;
  ServerAddress guide_;  // It is asked for unknown slots while no node confirms.
  std::map<ServerAddress, Node> nodes_;
  std::unordered_map<std::uint16_t, Slot> slots_;
  std::deque<Entry> to_dispatch_;
  std::vector<MessageOutcome> answers_;
  Instant next_expiry_ = Instant::max();  // a lower bound
  Run run_ = Run::none;
  Node* run_node_ = nullptr;  // It has an open transaction.
};

Result<void> ClusterPipeline::send(const Message& message) {
  const auto key = POSTRIDER_TRY(stream_.render(*message.event));
  // This comes before the publisher's timeout, which would blame the message for a silent node.
  const auto expiry = system_clock().steady() + message.timeout * 9 / 10;
  Entry entry{message, slot_of(key), expiry, run_ == Run::has_head};
  auto& slot = slots_[entry.slot];
  if (entry.follower) {
    if (run_node_ == nullptr) return find_error("TRYAGAIN ").error("redis");
    POSTRIDER_TRY(write(*run_node_, entry));
    ++slot.under_way;
    return {};
  }
  if (run_ == Run::begun) run_ = Run::has_head;
  if (slot.moved) {
    slot.held.push_back(std::move(entry));
    return {};
  }
  ++slot.under_way;
  auto& node = node_for(entry);
  if (run_ != Run::none && node.pipeline && node.pipeline->begin_run()) run_node_ = &node;
  dispatch(std::move(entry));
  // If the head has not left, its followers must not either.
  if (run_node_ != nullptr && !node.sent.contains(message.attempt))
    std::exchange(run_node_, nullptr)->pipeline->end_run();
  return {};
}

Result<void> ClusterPipeline::exchange(std::vector<MessageOutcome>& answers, const Bell& bell,
                                       milliseconds patience) {
  std::vector waiting{pollfd{bell.descriptor(), POLLIN, 0}};
  for (auto& [address, node] : nodes_) {
    if (node.pipeline) waiting.push_back(node.pipeline->flush());
    if (node.connecting) patience = std::min(patience, connecting_poll);
  }
  patience =
      std::min(patience, std::chrono::ceil<milliseconds>(next_expiry_ - system_clock().steady()));
  if (answers_.empty() && to_dispatch_.empty() && patience.count() > 0)
    (void)::poll(waiting.data(), waiting.size(), static_cast<int>(patience.count()));
  for (auto& [address, node] : nodes_) {
    if (node.connecting) connect(node);
    if (node.pipeline) read(node, bell);
  }
  expire(system_clock().steady());
  for (; !to_dispatch_.empty(); to_dispatch_.pop_front())
    dispatch(std::move(to_dispatch_.front()));
  std::ranges::move(std::exchange(answers_, {}), std::back_inserter(answers));
  return {};
}

ClusterPipeline::Node& ClusterPipeline::node_at(const ServerAddress& address) {
  const auto [place, is_new] = nodes_.try_emplace(address);
  if (!is_new) return place->second;
  place->second.address = address;
  // Addresses can change, so failed ones that the cluster no longer lists are dropped.
  const auto listed = access_.servers();
  std::erase_if(nodes_, [&](const auto& other) {
    return other.second.failure && !other.second.connecting &&
           std::ranges::find(listed, other.first) == listed.end();
  });
  return place->second;
}

ClusterPipeline::Node& ClusterPipeline::node_for(const Entry& entry) {
  if (entry.redirection) return node_at(entry.redirection->node);
  auto& owner = slots_[entry.slot].owner;
  if (!owner) {
    const auto* confirming = confirming_node();
    owner = confirming != nullptr ? confirming->address : guide_;
  }
  return node_at(*owner);
}

// With a single stream, the outage of its node is that of the route, whoever confirmed before.
const ClusterPipeline::Node* ClusterPipeline::confirming_node() const {
  if (stream_.is_constant()) return nullptr;
  const auto found = std::ranges::find_if(nodes_, [](auto& one) { return one.second.confirms; });
  return found == nodes_.end() ? nullptr : &found->second;
}

void ClusterPipeline::dispatch(Entry entry) {
  if (system_clock().steady() >= entry.expiry) return put_off(entry, outcome_of(timeout_error()));
  next_expiry_ = std::min(next_expiry_, entry.expiry);
  auto& node = node_for(entry);
  if (node.pipeline) {
    if (auto sent = write(node, entry); !sent)
      take(node, std::move(entry), outcome_of(sent.error()));
    return;
  }
  // Entries that waited for a failed node would take the window from the other nodes.
  if (node.failure && confirming_node() != nullptr) {
    node.connecting = node.connecting || node.retry_at.passed();
    slots_[entry.slot].owner.reset();
    return put_off(entry, *node.failure);
  }
  node.connecting = true;
  node.unsent.push_back(std::move(entry));
}

Result<void> ClusterPipeline::write(Node& node, const Entry& entry) {
  const bool asking = entry.redirection && entry.redirection->asking;
  auto sent =
      asking ? node.pipeline->send_asking(entry.message) : node.pipeline->send(entry.message);
  if (sent) node.sent.emplace(entry.message.attempt, entry);
  return sent;
}

void ClusterPipeline::connect(Node& node) {
  auto connected =
      node.connection.await(std::bind_front(access_.connect, node.address), Deadline::after({}));
  if (!connected) return;
  node.connecting = false;
  if (!connected->ok()) return fail_unsent(node, outcome_of(connected->error()));
  node.pipeline = std::move(*connected).value();
  node.failure.reset();
  // They are older than what other nodes have just redirected here.
  std::move(node.unsent.rbegin(), node.unsent.rend(), std::front_inserter(to_dispatch_));
  node.unsent.clear();
}

void ClusterPipeline::read(Node& node, const Bell& bell) {
  std::vector<MessageOutcome> answers;
  auto alive = node.pipeline->exchange(answers, bell, milliseconds(0));
  for (auto& [attempt, outcome] : answers) {
    if (outcome.kind == OutcomeKind::unknown && !outcome.answered) {
      // It lacks replicas. After this pause, a new connection sees that before it adds entries.
      node.failure = Outcome::unavailable(outcome.code, outcome.detail);
      node.retry_at = Deadline::after(std::chrono::seconds(Replication::max_lag_s));
      outcome = blaming_node(std::move(outcome));
      alive = too_few_replicas();
    }
    if (auto sent = node.sent.extract(attempt))
      take(node, std::move(sent.mapped()), std::move(outcome));
  }
  if (!alive) disconnect(node, alive.error());
}

void ClusterPipeline::take(Node& node, Entry entry, Outcome outcome) {
  node.confirms = node.confirms || outcome.kind == OutcomeKind::confirmed;
  if (entry.follower || !is_outage_of_server(outcome)) return finish(entry, std::move(outcome));
  auto& slot = slots_[entry.slot];
  entry.redirection = parse_redirection(std::exchange(outcome.excerpt, {}), node.address);
  if (!entry.redirection) {
    distrust(node);
    slot.owner.reset();
    return put_off(entry, std::move(outcome));
  }
  if (!entry.redirection->asking) {
    slot.owner = entry.redirection->node;
    slot.moved = true;
  }
  if (++entry.hops > max_redirections + nodes_.size()) return put_off(entry, std::move(outcome));
  to_dispatch_.push_back(std::move(entry));
}

void ClusterPipeline::expire(Instant now) {
  if (now < next_expiry_) return;
  next_expiry_ = Instant::max();
  for (auto& [address, node] : nodes_) {
    auto first = Instant::max();
    for (const auto& entry : node.unsent)
      first = std::min(first, entry.expiry);
    for (const auto& [attempt, entry] : node.sent)
      first = std::min(first, entry.expiry);
    if (first > now) {
      next_expiry_ = std::min(next_expiry_, first);
      continue;
    }
    disconnect(node, timeout_error());
    fail_unsent(node, outcome_of(timeout_error()));
  }
}

// The guide changes too, because it may be cut off from the cluster, or name an address that we
// cannot reach although the URL has another one for that node.
void ClusterPipeline::distrust(Node& node) {
  node.confirms = false;
  const auto servers = access_.servers();
  const auto place = static_cast<std::size_t>(std::ranges::find(servers, guide_) - servers.begin());
  guide_ = servers[(place + 1) % servers.size()];
}

void ClusterPipeline::disconnect(Node& node, const Error& error) {
  node.pipeline.reset();
  node.confirms = false;
  for (const auto& [attempt, entry] : std::exchange(node.sent, {}))
    finish(entry, blaming_node(Outcome::lost_connection(error.message)));
}

void ClusterPipeline::fail_unsent(Node& node, const Outcome& failure) {
  distrust(node);
  node.failure = failure;
  node.retry_at = Deadline::after(node_retry_delay);
  for (auto& [number, slot] : slots_) {
    if (slot.owner == node.address) slot.owner.reset();
  }
  const auto servers = access_.servers().size();
  for (auto& entry : std::exchange(node.unsent, {})) {
    // Unless the cluster has just named this node, another one may know better.
    if (entry.redirection || ++entry.hops > servers) {
      put_off(entry, failure);
    } else {
      to_dispatch_.push_back(std::move(entry));
    }
  }
}

// A message that stays unavailable while others are confirmed would be blamed, and use attempts.
void ClusterPipeline::put_off(const Entry& entry, Outcome outcome) {
  if (confirming_node() != nullptr) {
    outcome.kind = OutcomeKind::throttled;
    outcome.target_only = true;
    outcome.after = node_retry_delay;
  }
  finish(entry, std::move(outcome));
}

void ClusterPipeline::finish(const Entry& entry, Outcome outcome) {
  answers_.push_back({entry.message.attempt, std::move(outcome)});
  auto& slot = slots_[entry.slot];
  if (--slot.under_way > 0) return;
  slot.moved = false;
  slot.under_way = slot.held.size();
  std::ranges::move(std::exchange(slot.held, {}), std::back_inserter(to_dispatch_));
}

}  // namespace

std::unique_ptr<publisher::Pipeline> make_cluster_pipeline(EventTemplate stream,
                                                           ClusterAccess access,
                                                           const ServerAddress& address,
                                                           std::unique_ptr<NodePipeline> first) {
  return std::make_unique<ClusterPipeline>(std::move(stream), std::move(access), address,
                                           std::move(first));
}

}  // namespace postrider::redis
