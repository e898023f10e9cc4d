#include "store/common/event_pool.hpp"

#include <array>
#include <string>
#include <utility>

#include "base/mutex.hpp"
#include "base/prefetch.hpp"

namespace postrider::store {
namespace {

struct Node {
  Event event;
  /// The place of the reference counts of the event's `shared_ptr`.
  alignas(std::max_align_t) std::array<std::byte, 48> counts{};
  Node* next = nullptr;
  std::size_t bytes = 0;  ///< while it is in the pool
};

std::size_t text_capacity(const Event& event) noexcept {
  const auto& aggregate = event.aggregate;
  return event.payload.capacity() + event.type.capacity() + event.content_type.capacity() +
         (aggregate ? aggregate->type.capacity() + aggregate->id.capacity() : 0);
}

class Pool {
 public:
  std::unique_ptr<Node> take() {
    {
      const MutexLock lock(mutex_);
      if (first_ != nullptr) {
        bytes_ -= first_->bytes;
        prefetch(first_->next);
        return std::unique_ptr<Node>(std::exchange(first_, first_->next));
      }
    }
    return std::make_unique<Node>();
  }

  void give_back(std::unique_ptr<Node> node) noexcept {
    const auto capacity = text_capacity(node->event);
    if (capacity > max_pooled_event_bytes) return;
    node->event.headers.clear();
    node->bytes = sizeof(Node) + capacity;
    const MutexLock lock(mutex_);
    if (bytes_ + node->bytes > max_event_pool_bytes) return;
    bytes_ += node->bytes;
    node->next = first_;
    first_ = node.release();
  }

  std::size_t bytes() {
    const MutexLock lock(mutex_);
    return bytes_;
  }

 private:
  Mutex mutex_;
  Node* first_ POSTRIDER_GUARDED_BY(mutex_) = nullptr;
  std::size_t bytes_ POSTRIDER_GUARDED_BY(mutex_) = 0;
};

/// It is never destroyed, because a thread may release an event while the process exits.
Pool& pool() {
  static auto& instance = *std::make_unique<Pool>().release();
  return instance;
}

/// Puts the counts into the node, and gives the node back when they are no longer needed.
template <class T>
struct InNode {
  using value_type = T;

  explicit InNode(Node* owner) noexcept : node(owner) {}
  template <class U>
  explicit InNode(const InNode<U>& other) noexcept : node(other.node) {}

  [[nodiscard]] T* allocate(std::size_t /*one*/) const noexcept {
    static_assert(sizeof(T) <= sizeof(Node::counts));
    void* const place = node->counts.data();
    return static_cast<T*>(place);
  }
  void deallocate(T* /*counts*/, std::size_t /*one*/) const noexcept {
    pool().give_back(std::unique_ptr<Node>(node));
  }
  friend bool operator==(const InNode&, const InNode&) = default;

  Node* node;
};

/// A plain assignment would double the capacity when the text is one byte too long.
void overwrite(std::string& text, std::string_view value) {
  if (value.size() <= text.capacity()) {
    text = value;
  } else {
    text = std::string(value);
  }
}

}  // namespace

std::shared_ptr<const Event> make_event(EventView view) {
  auto node = pool().take();
  // A new field of Event fails to compile here, and so cannot keep an earlier event's value.
  auto& [seq, id, aggregate, aggregate_version, type, payload, content_type, headers, created_at,
         available_at] = node->event;
  seq = view.seq;
  id = view.id;
  if (view.has_aggregate) {
    if (!aggregate) aggregate.emplace();
    overwrite(aggregate->type, view.aggregate_type);
    overwrite(aggregate->id, view.aggregate_id);
  } else {
    aggregate.reset();
  }
  aggregate_version = view.aggregate_version;
  overwrite(type, view.type);
  overwrite(payload, view.payload);
  overwrite(content_type, view.content_type);
  headers = std::move(view.headers);
  created_at = view.created_at;
  available_at = view.available_at;

  auto* const owned = node.release();
  return {&owned->event, [](const Event*) {}, InNode<Node>(owned)};
}

std::size_t event_pool_bytes() {
  return pool().bytes();
}

}  // namespace postrider::store
