// The inbox in an application's transaction.

#include <postrider/receiver_values.hpp>

#include "client/call.hpp"
#include "client/lending.hpp"
#include "store/sql/inbox/inbox_store.hpp"
#include "values/content_type_attribute.hpp"
#include "values/message_decoding.hpp"

namespace postrider {
namespace {

/// Headers are left out, because they can differ between two deliveries.
template <class Message>
ContentHash delivered_hash(const Message& message) {
  NewEvent content;
  content.type = message.type;
  content.aggregate = message.aggregate;
  content.content_type = hashed_content_type(message);
  content.payload = message.payload;
  return content_hash(content);
}

}  // namespace

InboxMessage client::receipt_of(const std::string& consumer, const Event& event,
                                const std::string& source) {
  return {consumer, source, event.id.value().to_string(), delivered_hash(event)};
}

bool claim(const Transaction& tx, const InboxMessage& message) {
  check(message).value();
  return *store::inbox::write_receipt(client::session_of(tx), message) == InboxResult::processed;
}

bool claim(const Transaction& tx, const std::string& consumer, const Event& event,
           const std::string& source) {
  return claim(tx, client::receipt_of(consumer, event, source));
}

bool claim(const Transaction& tx, const std::string& consumer, const ReceivedEvent& event,
           const std::string& source) {
  const auto scoped = event.id_scope.empty() ? source : name_for(source + '#' + event.id_scope);
  return claim(tx, {consumer, scoped, event.id, delivered_hash(event)});
}

}  // namespace postrider
