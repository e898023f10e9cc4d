#pragma once
/// \file
/// What `postrider verify` has checked and found, for people and for scripts.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checker/records.hpp"
#include "checker/rules.hpp"
#include "cli/console.hpp"
#include "runtime/integrity/losses.hpp"

namespace postrider::cli {

class VerifyReport {
 public:
  void count(const checker::Record& record);
  /// Counts every violation, and keeps the first few of each rule.
  void add(const checker::Rule& rule, std::string what);
  void add_loss(const integrity::Loss& loss);
  void skip(const std::vector<std::string>& tables) { skipped_ = tables; }

  [[nodiscard]] std::int64_t violations() const { return violations_; }
  [[nodiscard]] std::string text(const Console& console) const;
  [[nodiscard]] std::string json() const;

 private:
  struct Broken {
    checker::Rule rule;
    std::int64_t count = 0;
    std::vector<std::string> examples;
  };

  std::map<std::string, std::int64_t> counts_;
  std::int64_t last_seq_ = 0;
  std::map<std::string_view, Broken> broken_;  // by code
  std::int64_t violations_ = 0;
  std::vector<std::string> skipped_;
};

}  // namespace postrider::cli
