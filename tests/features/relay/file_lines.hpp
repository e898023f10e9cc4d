#pragma once
/// \file
/// What has arrived in the events.jsonl of a workshop.

#include <sstream>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "support/drain_run.hpp"

namespace postrider::testing {

/// A line that the kill cut in two was never confirmed; its event has to stand in another one.
inline std::vector<Arrived> lines_of(const Workshop& shop) {
  std::vector<Arrived> all;
  std::istringstream lines(shop.read("events.jsonl"));
  for (std::string line; std::getline(lines, line);) {
    const auto record = nlohmann::json::parse(line, nullptr, false);
    if (record.is_discarded()) continue;
    all.push_back({std::stoll(record.at("seq").get<std::string>()),
                   record.at("aggregate_id").get<std::string>(), record.at("id").get<std::string>(),
                   line});
  }
  return all;
}

}  // namespace postrider::testing
