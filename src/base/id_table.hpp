#pragma once
/// \file
/// A map for ids that are counted up and forgotten in about that order.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <type_traits>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/prefetch.hpp"

namespace postrider {

/// Neighbouring ids share a page of pointers, which is found without hashing. Pages and the cells
/// of the values are reused, so a stream of ids allocates nothing.
///
/// `Id` is `std::uint64_t` or a `Named` one. A value stays at its address until it is erased.
/// Memory: however far apart the ids are, a value takes its own size and at worst one page of about
/// 300 bytes. Up to `max_spare_pages` empty pages are kept, and as many cells as they would hold.
/// Thread safety: one thread at a time.
template <class Id, class T>
class IdTable {
 public:
  [[nodiscard]] std::size_t size() const noexcept { return size_; }
  [[nodiscard]] bool empty() const noexcept { return size_ == 0; }
  [[nodiscard]] bool contains(Id id) const { return find(id) != nullptr; }

  /// Null when there is none.
  [[nodiscard]] T* find(Id id) { return find_in(*this, id); }
  [[nodiscard]] const T* find(Id id) const { return find_in(*this, id); }
  /// Requires: it is there.
  [[nodiscard]] T& at(Id id) { return existing(find(id)); }
  [[nodiscard]] const T& at(Id id) const { return existing(find(id)); }

  /// Requires: it is not there.
  T& add(Id id) { return cell_to_fill(id).emplace(); }
  T& add(Id id, T value) { return cell_to_fill(id).emplace(std::move(value)); }

  /// False when there was none.
  bool erase(Id id) {
    auto* const page = page_of(*this, number_of(id) / page_slots);
    if (page == nullptr) return false;
    auto& slot = page->slots[number_of(id) % page_slots];
    if (!slot) return false;
    slot->reset();
    if (spare_cells_.size() < max_spare_pages * page_slots) {
      spare_cells_.emplace_back().swap(slot);
    } else {
      slot = nullptr;
    }
    --size_;
    if (--page->used == 0) retire(number_of(id) / page_slots);
    return true;
  }

  void clear() noexcept {
    recent_.clear();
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
  static constexpr std::size_t recent_pages = 1024;
  static constexpr std::size_t max_spare_pages = 128;

  using Cell = std::optional<T>;
  struct Page {
    std::size_t used = 0;
    std::array<std::unique_ptr<Cell>, page_slots> slots;
  };
  using Pages = std::unordered_map<std::uint64_t, Page>;
  struct Recent {
    std::uint64_t number = 0;
    Page* page = nullptr;
  };

  static std::uint64_t number_of(Id id) {
    if constexpr (std::is_integral_v<Id>) {
      return id;
    } else {
      return id.value();
    }
  }

  template <class Table>
  static auto page_of(Table& table, std::uint64_t number) -> decltype(&table.pages_.at(0)) {
    if (table.recent_.empty()) return nullptr;
    const auto& recent = table.recent_[number % recent_pages];
    if (recent.page != nullptr && recent.number == number) return recent.page;
    const auto found = table.pages_.find(number);
    return found == table.pages_.end() ? nullptr : &found->second;
  }

  template <class Table>
  static auto* find_in(Table& table, Id id) {
    auto* const page = page_of(table, number_of(id) / page_slots);
    auto* const cell = page == nullptr ? nullptr : page->slots[number_of(id) % page_slots].get();
    return cell == nullptr ? nullptr : &**cell;
  }

  Cell& cell_to_fill(Id id) {
    auto& page = page_to_fill(number_of(id) / page_slots);
    auto& slot = page.slots[number_of(id) % page_slots];
    POSTRIDER_ASSERT(!slot);
    ++page.used;
    ++size_;
    if (spare_cells_.empty()) spare_cells_.push_back(std::make_unique<Cell>());
    slot.swap(spare_cells_.back());
    spare_cells_.pop_back();
    if (spare_cells_.size() >= prefetch_distance)
      prefetch(spare_cells_[spare_cells_.size() - prefetch_distance].get());
    return *slot;
  }

  Page& page_to_fill(std::uint64_t number) {
    if (auto* const page = page_of(*this, number)) return *page;
    recent_.resize(recent_pages);
    if (!spare_.empty()) {
      spare_.back().key() = number;
      pages_.insert(std::move(spare_.back()));
      spare_.pop_back();
    }
    auto& page = pages_[number];
    recent_[number % recent_pages] = {number, &page};
    return page;
  }

  void retire(std::uint64_t number) {
    if (auto& recent = recent_[number % recent_pages]; recent.number == number) recent = {};
    auto page = pages_.extract(number);
    if (spare_.size() < max_spare_pages) spare_.push_back(std::move(page));
  }

  template <class Value>
  static Value& existing(Value* value) {
    POSTRIDER_ASSERT(value != nullptr);
    return *value;
  }

  Pages pages_;
  std::vector<Recent> recent_;  // finds a page without hashing; empty only if `pages_` is
  std::vector<typename Pages::node_type> spare_;
  std::vector<std::unique_ptr<Cell>> spare_cells_;
  std::size_t size_ = 0;
};

}  // namespace postrider
