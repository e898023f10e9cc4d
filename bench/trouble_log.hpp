#pragma once
/// \file
/// The observer of measured relays.

#include <iostream>

#include <postrider/observer.hpp>

namespace postrider::bench {

/// Prints only what would spoil a measurement.
class TroubleLog final : public Observer {
 public:
  void notice(const Notice& notice) override {
    if (notice.kind == NoticeKind::route_paused || notice.kind == NoticeKind::store_failed) {
      std::cerr << to_string(notice.kind) << ": " << notice.code << " " << notice.detail << "\n";
    }
  }
};

}  // namespace postrider::bench
