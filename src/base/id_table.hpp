#pragma once
/// \file
/// A map for ids that are counted up and forgotten in about that order.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <type_traits>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/assert.hpp"

namespace postrider {

/// Neighbouring ids share a page. So a stream of them costs an allocation per page and is read in
/// the order of memory, where a node for each would cost an allocation and a cache miss.
///
/// `Id` is `std::uint64_t` or a `Named` one. A value stays at its address until it is erased.
/// Memory: a page goes with its last value; at worst each value holds one.
/// Thread safety: one thread at a time.
template <class Id, class T>
class IdTable {
 public:
  [[nodiscard]] std::size_t size() const noexcept { return size_; }
  [[nodiscard]] bool empty() const noexcept { return size_ == 0; }
  [[nodiscard]] bool contains(Id id) const { return find(id) != nullptr; }

  /// Null when there is none.
  [[nodiscard]] T* find(Id id) { return find_in(pages_, id); }
  [[nodiscard]] const T* find(Id id) const { return find_in(pages_, id); }
  /// Requires: it is there.
  [[nodiscard]] T& at(Id id) { return existing(find(id)); }
  [[nodiscard]] const T& at(Id id) const { return existing(find(id)); }

  /// Requires: it is not there.
  T& add(Id id, T value = {}) {
    auto& page = pages_[number_of(id) / page_slots];
    auto& slot = page.slots[number_of(id) % page_slots];
    POSTRIDER_ASSERT(!slot);
    ++page.used;
    ++size_;
    return slot.emplace(std::move(value));
  }

  /// False when there was none.
  bool erase(Id id) {
    const auto page = pages_.find(number_of(id) / page_slots);
    if (page == pages_.end()) return false;
    auto& slot = page->second.slots[number_of(id) % page_slots];
    if (!slot) return false;
    slot.reset();
    --size_;
    if (--page->second.used == 0) pages_.erase(page);
    return true;
  }

  void clear() noexcept {
    pages_.clear();
    size_ = 0;
  }

  /// All, ascending. A copy, so the table may change while they are gone through.
  [[nodiscard]] std::vector<Id> ids() const {
    std::vector<Id> all;
    all.reserve(size_);
    for (const auto& [number, page] : pages_) {
      for (std::size_t slot = 0; slot < page_slots; ++slot) {
        if (page.slots[slot]) all.emplace_back(number * page_slots + slot);
      }
    }
    std::sort(all.begin(), all.end());
    return all;
  }

 private:
  static constexpr std::size_t page_slots = 32;

  struct Page {
    Page() noexcept {}  // NOLINT(*-use-equals-default): that would zero all slots first
    std::size_t used = 0;
    std::array<std::optional<T>, page_slots> slots;
  };

  static std::uint64_t number_of(Id id) {
    if constexpr (std::is_integral_v<Id>) {
      return id;
    } else {
      return id.value();
    }
  }

  template <class Pages>
  static auto* find_in(Pages& pages, Id id) {
    const auto page = pages.find(number_of(id) / page_slots);
    auto* slot = page == pages.end() ? nullptr : &page->second.slots[number_of(id) % page_slots];
    return slot != nullptr && *slot ? &**slot : nullptr;
  }

  template <class Value>
  static Value& existing(Value* value) {
    POSTRIDER_ASSERT(value != nullptr);
    return *value;
  }

  std::unordered_map<std::uint64_t, Page> pages_;
  std::size_t size_ = 0;
};

}  // namespace postrider
