#pragma once
/// \file
/// The checks on what happened. Cost: memory for every event of the history.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checker/records.hpp"
#include "checker/rules.hpp"

namespace postrider::checker {

class TraceChecks {
 public:
  explicit TraceChecks(Report report) : report_(std::move(report)) {}
  TraceChecks(const TraceChecks&) = delete;
  TraceChecks& operator=(const TraceChecks&) = delete;

  void see(const Tick& tick);
  void see(const RouteDeclared& route);
  void see(const Written& written);
  void see(const Leased& leased);
  void see(const Sent& sent);
  void see(const Arrived& arrived);
  void see(const AttemptFailed& failed);
  void see(const Settled& row);
  void see(const Routed& routed);
  void see(const Purged& purged);
  void see(const Quiescent& quiescent);

 private:
  /// The events of one lane that their successors still have to wait for.
  using Line = std::set<std::int64_t>;

  struct SeenDelivery {
    std::string route;
    Line* line = nullptr;             // in lines_; null without an ordering key
    std::optional<Settled> row = {};  // of the latest generation
    bool arrived = false;
    std::int64_t failures = 0;  // reasons to use an attempt

    [[nodiscard]] bool is_withdrawn() const;
    [[nodiscard]] std::optional<std::int64_t> waits_for(std::int64_t seq) const;
    void leave_line(std::int64_t seq) const;
  };
  struct SeenEvent {
    std::string digest;
    std::int64_t partition = 0;
    std::optional<Timestamp> available_at;
    std::vector<SeenDelivery> deliveries = {};
    bool routed = false;
  };

  /// Both report a phantom and return null for what was never written.
  SeenEvent* find(std::int64_t seq);
  SeenDelivery* find(std::int64_t seq, const std::string& route);

  [[nodiscard]] bool owns(const std::string& relay, std::int64_t seq) const;
  void check_fence(const std::string& relay, std::int64_t seq);
  void check_transition(const SeenDelivery& delivery, const Settled& row);
  void check_due(const SeenDelivery& delivery, std::int64_t seq);

  Report report_;
  Timestamp now_;
  bool clock_jumped_ = false;
  std::map<std::string, RouteDeclared> routes_;
  std::map<std::int64_t, std::optional<std::string>> owners_;  // by partition
  std::map<std::int64_t, SeenEvent> events_;
  std::map<std::pair<std::string, std::string>, Line> lines_;  // by route and ordering key
  std::set<std::string> dispatch_ids_;
};

}  // namespace postrider::checker
