#include "base/id_table.hpp"

#include <malloc.h>

#include <array>
#include <map>
#include <memory>
#include <random>

#include <gmock/gmock.h>

namespace postrider {
namespace {

TEST(IdTable, Agrees_with_a_map_while_ids_come_and_go) {
  IdTable<std::uint64_t, std::uint64_t> table;
  std::map<std::uint64_t, std::uint64_t> model;
  std::minstd_rand chance(1);

  for (std::uint64_t id = 100; id < 3000; ++id) {
    table.add(id, model[id] = chance());
    for (const auto gone : {id - chance() % 100, id - chance() % 100, id - chance() % 100}) {
      ASSERT_EQ(table.erase(gone), model.erase(gone) == 1);
      ASSERT_FALSE(table.contains(gone));
    }
    ASSERT_EQ(table.size(), model.size());
  }

  std::vector<std::pair<const std::uint64_t, std::uint64_t>> left;
  for (const auto id : table.ids())
    left.emplace_back(id, table.at(id));
  EXPECT_THAT(left, ::testing::ElementsAreArray(model));
}

TEST(IdTable, An_old_value_is_found_after_any_number_of_later_ones) {
  IdTable<std::uint64_t, std::uint64_t> table;
  table.add(1, 1);
  for (std::uint64_t id = 200; id < 100'000; ++id) {
    table.add(id, id);
    ASSERT_EQ(table.erase(id - 100), id >= 300);
    ASSERT_EQ(table.at(1), 1U);
  }

  EXPECT_TRUE(table.erase(1));
  EXPECT_FALSE(table.contains(1));
  EXPECT_EQ(table.ids().size(), 100U);
}

TEST(IdTable, Values_whose_ids_are_far_apart_take_little_more_than_their_own_size) {
  constexpr std::size_t values = 1000;
  const auto before = mallinfo2().uordblks;
  IdTable<std::uint64_t, std::array<char, 500>> table;
  for (std::uint64_t number = 0; number < values; ++number)
    table.add(50 * number);
  EXPECT_LT(mallinfo2().uordblks, before + 1000 * values);
}

TEST(IdTable, A_value_keeps_its_address_and_ends_when_it_is_erased) {
  IdTable<std::uint64_t, std::shared_ptr<int>> table;
  const auto shared = std::make_shared<int>();
  const auto* const first = &table.add(1, shared);
  for (std::uint64_t id = 2; id <= 5000; ++id)
    table.add(id, shared);

  table.erase(2);

  EXPECT_EQ(table.find(1), first);
  EXPECT_EQ(shared.use_count(), 5000);
  table.clear();
  EXPECT_TRUE(table.empty());
  EXPECT_EQ(shared.use_count(), 1);
}

}  // namespace
}  // namespace postrider
