#pragma once
/// \file
/// Thread-local pointers that all copies of this library in a process share.
///
/// A shared library that links our archives and hides their symbols has its own copy of each
/// `thread_local` variable. What an app passes through its user's code must still arrive there.

#include <cstdint>

namespace postrider {

enum class ThreadSlot : std::uint8_t { lent_handle, trace_scope, handler_scope, open_transaction };

[[nodiscard]] void* thread_value(ThreadSlot slot) noexcept;
void set_thread_value(ThreadSlot slot, const void* value) noexcept;

/// Whether a copy of another version was loaded before this one was first used. The two share
/// nothing, because their objects may differ.
[[nodiscard]] bool has_copy_of_other_version() noexcept;

/// Each slot has one such type. Its pointer is null in a new thread.
template <class T, ThreadSlot Slot>
struct ThreadPointer {
  [[nodiscard]] static T* get() noexcept { return static_cast<T*>(thread_value(Slot)); }
  /// Returns the former value.
  static T* exchange(T* value) noexcept {
    auto* const former = get();
    set_thread_value(Slot, value);
    return former;
  }
};

}  // namespace postrider
