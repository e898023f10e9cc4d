#pragma once
/// \file
/// Chooses among the several hosts of a URL.

#include <algorithm>
#include <cstddef>
#include <optional>
#include <type_traits>
#include <utility>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

namespace postrider::store {

/// Calls `connect(index, deadline)` for each of `count` hosts, beginning with `host`, and returns
/// the first connection that `is_preferred`, or else the first one of all. It sets `host` to that
/// connection's index. The hosts share the time, so that a silent one cannot use all of it.
template <class Connect, class IsPreferred,
          class Made = std::invoke_result_t<Connect, std::size_t, Deadline>>
Made connect_to_best_host(std::size_t count, std::size_t& host,
                          std::optional<milliseconds> timeout_per_host, Deadline deadline,
                          Connect connect, IsPreferred is_preferred) {
  std::optional<Made> fallback;
  for (auto index = host % count, left = count;; index = (index + 1) % count, --left) {
    auto share = deadline.remaining() / static_cast<int>(left);
    if (timeout_per_host && (left > 1 || fallback)) share = std::min(share, *timeout_per_host);
    auto made = connect(index, Deadline::after(share));
    const bool is_best = made && is_preferred(*made);
    const bool is_last = left == 1 || (!made && made.error().disposition == Disposition::stop);
    if (is_best || (made && !fallback)) host = index;
    if (is_best || (is_last && !fallback)) return made;
    if (is_last) return std::move(*fallback);
    if (made && !fallback) fallback.emplace(std::move(made));
  }
}

}  // namespace postrider::store
