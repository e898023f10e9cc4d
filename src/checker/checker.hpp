#pragma once
/// \file
/// Checks a history against the guarantees, record by record. It sees what an outsider can see, the
/// wire and the tables, and shares no code with the cores that it judges.
///
/// Any sequence of records is safe to give. Thread safety: one thread at a time. No I/O.

#include <variant>

#include "checker/table_checks.hpp"
#include "checker/trace_checks.hpp"

namespace postrider::checker {

class Checker {
 public:
  explicit Checker(const Report& report) : trace_(report), tables_(report) {}

  void see(const Record& record) {
    if (const auto* happened = std::get_if<TraceRecord>(&record)) {
      std::visit([&](const auto& one) { trace_.see(one); }, *happened);
    } else {
      std::visit([&](const auto& one) { tables_.see(one); }, std::get<TableRecord>(record));
    }
  }

 private:
  TraceChecks trace_;
  TableChecks tables_;
};

}  // namespace postrider::checker
