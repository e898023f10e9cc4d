#pragma once
/// \file
/// One read for a batch of received messages, which replaces the checks before each handler.

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/receiver_values.hpp>
#include <postrider/result.hpp>

namespace postrider {

struct InboxLookup {
  std::string consumer;
  std::string source;
  std::string queue;
  std::string receipt_source;  ///< of all `ids`
  std::vector<std::string> ids = {};
  std::vector<std::string> keys = {};
};

/// The part of a lookup that the inbox knows.
struct InboxTraces {
  std::set<std::string> ids;    ///< these have a receipt or a stored message, with any content
  std::set<std::string> keys;   ///< these have a stored message, in any state
  std::int64_t horizon_ms = 0;  ///< the later of the two times of the `ReceiptHorizon`
};

/// An addition to `InboxStore`.
class ReadAheadStore {
 public:
  virtual ~ReadAheadStore() = default;

  /// Requires: no transaction is open.
  virtual Result<InboxTraces> find_traces(const InboxLookup& lookup) = 0;
  /// Precedes the `claim` of a message of which a recent lookup has found no trace. It applies
  /// until `roll_back`. If the store then returns `busy`, the message is repeated with all checks.
  virtual void expect_new(const ReceivedEvent& event) = 0;
};

}  // namespace postrider
