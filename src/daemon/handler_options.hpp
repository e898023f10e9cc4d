#pragma once

#include <string>
#include <vector>

namespace postrider::cli {

class Command;

/// The flags of `worker` and `receive` for the handler and the log.
struct HandlerOptions {
  std::vector<std::string> exec;  ///< the command and its arguments
  std::string exec_output;
  bool exec_retry_all = false;
  std::vector<std::string> stdio;  ///< the command and its arguments, or "-" for the parent
  std::string http;
  std::vector<std::string> http_headers;  ///< "Name: value"; may hold secrets
  std::string http_ca_file;
  std::string http_timeout;
  std::string http_connect_timeout;
  std::string log_format;
  std::string log_level;
  bool relay = false;
};

/// Adds `--exec`, `--http` and `--stdio` with their options, and those of the log.
void add_handler_options(Command app, HandlerOptions& chosen);

[[nodiscard]] int handler_count(const HandlerOptions& chosen);
/// Returns what is wrong with the options of the handler, or an empty string.
[[nodiscard]] const char* find_handler_fault(const HandlerOptions& chosen);

}  // namespace postrider::cli
