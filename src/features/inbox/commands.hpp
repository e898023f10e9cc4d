#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"
#include "daemon/handler_options.hpp"

namespace postrider::cli {

struct ReceiveCommandOptions : HandlerOptions {
  std::string from;
  std::string from_queue;
  std::string group;
  std::string listen;
  std::string consumer;
  std::string source;
  std::string timeout;
  std::string retry_delays;
  std::string sagas;  ///< a file of declared sagas
  std::optional<std::int64_t> concurrency;
};

/// All that begin with `inbox`.
struct InboxOptions {
  std::string since;
  std::string until;
  std::string consumer;
  std::string status;
  std::int64_t after = 0;
  std::size_t limit = 50;
  std::int64_t id = 0;
  std::vector<std::int64_t> ids;
  bool payload = false;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

ExitCode run_inbox_status(const Call<InboxOptions>& options, Console& console);
ExitCode run_inbox_list(const Call<InboxOptions>& options, Console& console);
ExitCode run_inbox_show(const Call<InboxOptions>& options, Console& console);
ExitCode run_inbox_retry(const Call<InboxOptions>& options, Console& console);
ExitCode run_inbox_discard(const Call<InboxOptions>& options, Console& console);
ExitCode run_receive(const Call<ReceiveCommandOptions>& options, Console& console);

[[nodiscard]] Feature inbox_feature();

}  // namespace postrider::cli
