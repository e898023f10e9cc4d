#pragma once
/// \file
/// Divides a number of worker slots among stores, without ever taking a slot away from a job.
///
/// A store may hold at most four times as many slots as it leaves free. One backlog therefore gets
/// four fifths, several approach equal parts, and a store that has been quiet finds a free slot.
/// Only a store without any slot gets the last one. Such stores take turns, by their last fetch.
///
/// The stores of one database server hang together. While there is another server, they therefore
/// hold at most four fifths in all, and a turn that they cannot use delays nobody else.
///
/// A fetch reserves its slots, unless the store's previous fetch found nothing. Otherwise the polls
/// of hundreds of idle stores would occupy all slots.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

namespace postrider::core {

/// Returns how many of the `free` slots may go to one who holds `held`, by the rule above.
[[nodiscard]] std::size_t fair_room(std::size_t held, std::size_t free);

class FairShare {
  struct Server {
    std::size_t parts = 0;
    std::size_t held = 0;  // running or reserved
  };
  using Servers = std::map<std::string, Server>;

 public:
  explicit FairShare(std::size_t slots) : slots_(slots) {}

  /// The part of one store. Ownership: borrows `whole`.
  class Part {
   public:
    Part(FairShare& whole, const std::string& server);
    ~Part();
    Part(const Part&) = delete;
    Part& operator=(const Part&) = delete;

    /// Returns how many jobs the next fetch may ask for.
    [[nodiscard]] std::size_t allowance() const;
    /// Returns how many more slots the store may hold, whether or not it has jobs for them.
    [[nodiscard]] std::size_t room() const;
    /// Whether a job that has been fetched can have a slot.
    [[nodiscard]] bool admits() const { return reserved_ > 0 || room() > 0; }
    [[nodiscard]] bool expects_jobs() const { return demand_ > 0; }
    [[nodiscard]] std::size_t running() const { return running_; }

    void reserve(std::size_t slots);
    void end_reservation();
    /// A fetch has brought `jobs`, and may have left `more`.
    void on_fetched(std::size_t jobs, bool more);
    /// Whether the store would fetch now if it had the allowance.
    void set_wanting(bool is_wanting);

    void on_opened();
    /// A stuck attempt counts against no store, or that store could be left without slots for ever.
    void on_stuck();
    void on_closed(bool was_stuck);

   private:
    FairShare& whole_;
    const Servers::iterator server_;
    std::uint64_t turn_;
    std::size_t demand_ = 0;  // It grows while fetches leave jobs behind.
    std::size_t reserved_ = 0;
    std::size_t running_ = 0;
    std::size_t stuck_ = 0;
  };

  [[nodiscard]] std::size_t running() const { return running_; }
  [[nodiscard]] bool is_all_stuck() const { return stuck_ >= slots_; }

 private:
  [[nodiscard]] std::size_t room_of(const Server& server) const;

  const std::size_t slots_;
  Servers servers_;
  std::size_t reserved_ = 0;
  std::size_t running_ = 0;
  std::size_t stuck_ = 0;
  std::uint64_t turns_ = 0;
  std::map<std::uint64_t, const Server*> line_;  // the stores that want their first slot, by turn
};

}  // namespace postrider::core
