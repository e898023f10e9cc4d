#pragma once
/// \file
/// Time and chance as constructor parameters, so that tests and the simulator own both.
///
/// Three kinds of time are kept apart:
///   - `Timestamp`, wall time, for people and for what the database stores;
///   - `Instant`, monotonic time of this process, for durations;
///   - the database's clock, which alone judges leases, due times and retention.

#include <chrono>
#include <compare>
#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>

namespace postrider {
struct OptionalDuration;
}

// Until version 15, libstdc++ cannot order a class that derives from an optional (LWG issue 3746).
#if defined(_GLIBCXX_RELEASE) && _GLIBCXX_RELEASE >= 12 && _GLIBCXX_RELEASE < 15
template <>
inline constexpr bool std::__is_optional_v<postrider::OptionalDuration> = true;  // NOLINT
#endif

namespace postrider {

/// Wall time in UTC with microseconds.
using Timestamp = std::chrono::time_point<std::chrono::system_clock, std::chrono::microseconds>;
/// Monotonic time of this process.
using Instant = std::chrono::steady_clock::time_point;
using std::chrono::milliseconds;

/// Takes whatever converts to `milliseconds`, and limits it to a century in either direction, which
/// is safe to add to a clock. The plain conversion turns `hours::max()` into minus one hour.
struct SaturatedDuration : milliseconds {
  static constexpr milliseconds longest = std::chrono::years(100);

  // NOLINTBEGIN(google-explicit-constructor)
  constexpr SaturatedDuration() : milliseconds(0) {}
  template <std::convertible_to<milliseconds> Given>
  constexpr SaturatedDuration(const Given& given) : milliseconds(saturate(given)) {}
  // NOLINTEND(google-explicit-constructor)

 private:
  template <class Given>
  static constexpr milliseconds saturate(const Given& given) {
    if constexpr (std::convertible_to<Given, std::chrono::duration<double>>) {
      const std::chrono::duration<double> wide = given;
      if (std::chrono::abs(wide) > longest) return wide.count() > 0 ? longest : -longest;
    }
    return given;
  }
};

/// A `std::optional<milliseconds>` that takes its value as a `SaturatedDuration`.
struct OptionalDuration : std::optional<milliseconds> {
  // NOLINTBEGIN(google-explicit-constructor)
  constexpr OptionalDuration() = default;
  constexpr OptionalDuration(std::nullopt_t /*none*/) {}
  template <std::convertible_to<milliseconds> Given>
  constexpr OptionalDuration(const Given& given) : optional(SaturatedDuration(given)) {}
  template <std::convertible_to<milliseconds> Given>
  constexpr OptionalDuration(const std::optional<Given>& given)
      : OptionalDuration(given ? OptionalDuration(*given) : OptionalDuration()) {}
  // NOLINTEND(google-explicit-constructor)

  // The standard's operators would take this class for the value of another optional.
  constexpr bool operator==(const std::optional<milliseconds>& other) const {
    return static_cast<const optional&>(*this) == other;
  }
  template <class Other>
  constexpr bool operator==(const Other& other) const {
    return static_cast<const optional&>(*this) == other;
  }
};

template <std::same_as<OptionalDuration> Both>
constexpr std::strong_ordering operator<=>(const Both& left, const Both& right) {
  using Plain = std::optional<milliseconds>;
  return static_cast<const Plain&>(left) <=> static_cast<const Plain&>(right);
}

// GCC 12 prefers the standard's operator to one that is derived from `<=>`, so each is spelled out.
#define POSTRIDER_COMPARE_WITH_OPTIONAL(op)                                                     \
  template <class Value>                                                                        \
  constexpr auto operator op(const OptionalDuration& left, const std::optional<Value>& right) { \
    return static_cast<const std::optional<milliseconds>&>(left) op right;                      \
  }                                                                                             \
  template <class Value>                                                                        \
  constexpr auto operator op(const std::optional<Value>& left, const OptionalDuration& right) { \
    return left op static_cast<const std::optional<milliseconds>&>(right);                      \
  }
POSTRIDER_COMPARE_WITH_OPTIONAL(<)
POSTRIDER_COMPARE_WITH_OPTIONAL(<=)
POSTRIDER_COMPARE_WITH_OPTIONAL(>)
POSTRIDER_COMPARE_WITH_OPTIONAL(>=)
POSTRIDER_COMPARE_WITH_OPTIONAL(<=>)
POSTRIDER_COMPARE_WITH_OPTIONAL(==)
POSTRIDER_COMPARE_WITH_OPTIONAL(!=)
#undef POSTRIDER_COMPARE_WITH_OPTIONAL

/// The standard type that these two have in common, if one is a field of ours and the other is not.
template <class Left, class Right>
struct PlainDuration {};
template <>
struct PlainDuration<SaturatedDuration, milliseconds> {
  using type = milliseconds;
};
template <>
struct PlainDuration<OptionalDuration, std::optional<milliseconds>> {
  using type = std::optional<milliseconds>;
};
template <>
struct PlainDuration<milliseconds, SaturatedDuration>
    : PlainDuration<SaturatedDuration, milliseconds> {};
template <>
struct PlainDuration<std::optional<milliseconds>, OptionalDuration>
    : PlainDuration<OptionalDuration, std::optional<milliseconds>> {};

/// Where a component reads the time.
///
/// Thread safety: all functions may be called from any thread.
class Clock {
 public:
  virtual ~Clock() = default;
  [[nodiscard]] virtual Timestamp wall() const = 0;
  [[nodiscard]] virtual Instant steady() const = 0;

  /// What a statement has to take for the database's clock: nothing in production (the server's own
  /// clock judges), the fake time in tests.
  [[nodiscard]] virtual std::optional<Timestamp> database_override() const = 0;
};

/// The machine's clocks. Ownership: a process-wide constant without state.
[[nodiscard]] const Clock& system_clock() noexcept;

/// Where a component takes chance from.
///
/// Thread safety: one thread at a time.
class Random {
 public:
  virtual ~Random() = default;
  /// 64 uniformly distributed bits.
  [[nodiscard]] virtual std::uint64_t next() = 0;
};

/// Seeded by the operating system. Not for keys or secrets.
[[nodiscard]] std::unique_ptr<Random> system_random();
/// The same sequence for the same seed, on every machine.
[[nodiscard]] std::unique_ptr<Random> seeded_random(std::uint64_t seed);

/// The moment at which a call that waits has to give up.
///
/// Always real monotonic time, also in tests with a fake clock: it bounds how long a thread blocks
/// in the kernel, and is no part of any decision.
class Deadline {
 public:
  /// `patience` from now; zero means: do not wait at all.
  [[nodiscard]] static Deadline after(milliseconds patience);
  template <class Rep, class Period>
  [[nodiscard]] static Deadline after(std::chrono::duration<Rep, Period> patience) {
    return after(milliseconds(SaturatedDuration(patience)));
  }

  /// Time left, never negative.
  [[nodiscard]] milliseconds remaining() const;
  [[nodiscard]] bool passed() const { return remaining() == milliseconds::zero(); }

 private:
  explicit Deadline(Instant at) : at_(at) {}
  Instant at_;
};

}  // namespace postrider

// Programs call `std::max(options.delay, floor)`, because such fields had standard types until
// version 0.5. That deduces one type from both arguments, and offers no other way to accept ours.
// NOLINTBEGIN(cert-dcl58-cpp)
namespace std {

template <class Left, class Right,
          class Plain = typename postrider::PlainDuration<Left, Right>::type>
constexpr const Plain& max(const Left& left, const Right& right) {
  return left < right ? static_cast<const Plain&>(right) : left;
}

template <class Left, class Right,
          class Plain = typename postrider::PlainDuration<Left, Right>::type>
constexpr const Plain& min(const Left& left, const Right& right) {
  return right < left ? static_cast<const Plain&>(right) : left;
}

}  // namespace std
// NOLINTEND(cert-dcl58-cpp)
