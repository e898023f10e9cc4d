#pragma once
#include <cstdint>
#include <string>

namespace postrider::cli {

/// All commands that begin with `replay`.
struct ReplayOptions {
  std::int64_t id = 0;
  std::string route;
  std::string since;
  std::string until;
  std::string type;
  std::string aggregate;
  bool archive = false;
  bool include_discarded = false;
  bool include_empty = false;
  bool skip_failed = false;
  std::int64_t rate = 1000;
  std::int64_t limit = 100;
  bool dry_run = false;
  bool yes = false;
  bool wait = false;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

}  // namespace postrider::cli
