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
  std::string renamed_from;
  std::string source;
  std::string timeout;
  std::string retry_delays;
  std::string sagas;  ///< a file of declared sagas
  std::string id_from;
  std::string type_from;
  std::string key_from;
  std::string share_transactions;
  std::optional<std::int64_t> concurrency;
  std::optional<std::int64_t> prefetch;
};

/// All that begin with `inbox`.
struct InboxOptions {
  std::string since;
  std::string until;
  std::string consumer;
  std::string status;
  std::string queue;
  std::optional<std::string> type;
  std::string code;
  std::int64_t after = 0;
  std::size_t limit = 50;
  std::int64_t id = 0;
  std::vector<std::int64_t> ids;
  std::optional<std::int64_t> change_limit;
  bool all = false;
  bool dry_run = false;
  bool yes = false;
  bool payload = false;
  bool json = false;
  std::string reason;
  std::string operator_name;

  [[nodiscard]] bool has_filter() const {
    return !consumer.empty() || !queue.empty() || type || !code.empty() || !since.empty() ||
           !until.empty();
  }
};

CommandResult run_inbox_status(const Call<InboxOptions>& options, Console& console);
CommandResult run_inbox_list(const Call<InboxOptions>& options, Console& console);
CommandResult run_inbox_show(const Call<InboxOptions>& options, Console& console);
CommandResult run_inbox_errors(const Call<InboxOptions>& options, Console& console);
CommandResult run_inbox_retry(const Call<InboxOptions>& options, Console& console);
CommandResult run_inbox_discard(const Call<InboxOptions>& options, Console& console);
CommandResult run_receive(const Call<ReceiveCommandOptions>& options, Console& console);

[[nodiscard]] Feature inbox_feature();

}  // namespace postrider::cli
