// The slots are POSIX thread keys. Each copy of the library has a pointer to them, and an ELF note
// that locates this pointer. Unlike a symbol, a note stays visible whatever the linker hides.

#include "base/thread_pointer.hpp"

#include <pthread.h>
#ifdef __ELF__
#include <link.h>
#endif

#include <array>
#include <atomic>
#include <cstddef>
#include <cstring>
#include <string_view>
#include <utility>

#include "base/assert.hpp"

namespace postrider {
namespace {

struct ThreadKeys {
  ThreadKeys() {
    for (auto& key : keys) {
      const int failure = pthread_key_create(&key, nullptr);
      POSTRIDER_ASSERT(failure == 0);
    }
  }

  std::array<pthread_key_t, std::to_underlying(ThreadSlot::open_transaction) + 1> keys{};
};

}  // namespace

extern "C" {
[[gnu::used, gnu::visibility("hidden")]] constinit std::atomic<const void*> postrider_thread_keys{};
}

namespace {

/// What the loaded copies of the library have.
struct Copies {
  std::atomic<const void*>* first = &postrider_thread_keys;
  bool has_seen_first = false;
  const void* keys = nullptr;
  bool has_other_version = false;
};

#ifdef __ELF__

#define POSTRIDER_TEXT_OF(value) #value
#define POSTRIDER_VALUE_OF(macro) POSTRIDER_TEXT_OF(macro)

// The note's type is the version, and its content the distance to the pointer.
asm(".pushsection .note.postrider, \"a\", %note\n"
    ".balign 4\n"
    ".long 12, 4, " POSTRIDER_VALUE_OF(POSTRIDER_VERSION_NUMBER) "\n"
    ".asciz \"Postrider\\0\\0\"\n"
    ".long postrider_thread_keys - .\n"
    ".popsection\n");

constexpr std::string_view note_name{"Postrider\0\0\0", 12};

void read_notes(char* notes, std::size_t size, std::size_t alignment, Copies& copies) {
  const auto aligned = [&](std::size_t at) { return (at + alignment - 1) / alignment * alignment; };
  for (std::size_t at = 0; at + sizeof(ElfW(Nhdr)) <= size;) {
    ElfW(Nhdr) header{};
    std::memcpy(&header, notes + at, sizeof header);
    const std::string_view name(notes + at + sizeof header, header.n_namesz);
    const auto content = aligned(at + sizeof header + header.n_namesz);
    at = aligned(content + header.n_descsz);
    if (at > size || name != note_name) continue;
    if (header.n_type != POSTRIDER_VERSION_NUMBER) {
      copies.has_other_version = true;
      continue;
    }
    std::int32_t distance = 0;
    std::memcpy(&distance, notes + content, sizeof distance);
    auto* const pointer = reinterpret_cast<std::atomic<const void*>*>(notes + content + distance);
    if (!std::exchange(copies.has_seen_first, true)) copies.first = pointer;
    if (copies.keys == nullptr) copies.keys = *pointer;
  }
}

Copies find_copies() {
  const auto visit = [](dl_phdr_info* module, std::size_t /*size*/, void* copies) {
    for (std::size_t i = 0; i < module->dlpi_phnum; ++i) {
      const auto& segment = module->dlpi_phdr[i];
      if (segment.p_type != PT_NOTE) continue;
      // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives addresses as integers.
      read_notes(reinterpret_cast<char*>(module->dlpi_addr + segment.p_vaddr), segment.p_memsz,
                 segment.p_align == 8 ? 8 : 4, *static_cast<Copies*>(copies));
    }
    return 0;
  };
  Copies copies;
  dl_iterate_phdr(visit, &copies);
  return copies;
}

#else

Copies find_copies() {
  return {};
}

#endif

/// The keys are never deleted, because a global app still writes while the program exits.
const Copies& all_copies() {
  static const Copies copies = [] {
    auto found = find_copies();
    if (found.keys == nullptr) {
      const auto* const made = new ThreadKeys();
      // Of two copies that start at the same time, the loser takes the winner's keys.
      if (found.first->compare_exchange_strong(found.keys, made)) found.keys = made;
    }
    postrider_thread_keys = found.keys;  // The other copies may be unloaded.
    return found;
  }();
  return copies;
}

pthread_key_t key_of(ThreadSlot slot) {
  return static_cast<const ThreadKeys*>(all_copies().keys)->keys[std::to_underlying(slot)];
}

}  // namespace

void* thread_value(ThreadSlot slot) noexcept {
  return pthread_getspecific(key_of(slot));
}

void set_thread_value(ThreadSlot slot, const void* value) noexcept {
  const int failure = pthread_setspecific(key_of(slot), value);
  POSTRIDER_ASSERT(failure == 0);
}

bool has_copy_of_other_version() noexcept {
  return all_copies().has_other_version;
}

}  // namespace postrider
