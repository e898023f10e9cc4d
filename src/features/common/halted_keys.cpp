#include "features/common/halted_keys.hpp"

namespace postrider::cli {

Result<std::map<DeliveryId, std::string>> halted_serial_keys(Tables& tables,
                                                             std::span<const DeadLetter> letters) {
  std::map<DeliveryId, std::string> keys;
  for (const auto& letter : letters) {
    const auto& delivery = letter.delivery;
    if (delivery.on_failed == OnFailed::halt && !delivery.ordering_key) keys[delivery.id] = "";
  }
  if (keys.empty()) return keys;
  const auto rows = POSTRIDER_TRY(tables.select<std::string, std::string>(
      "halted_serial_keys", {{":low", letters.front().delivery.event_seq.value()},
                             {":high", letters.back().delivery.event_seq.value()}}));
  for (const auto& [id, key] : rows) {
    const auto letter = keys.find(DeliveryId(POSTRIDER_TRY(Uuid::parse(id))));
    if (letter != keys.end()) letter->second = key;
  }
  std::erase_if(keys, [](const auto& each) { return each.second.empty(); });
  return keys;
}

}  // namespace postrider::cli
