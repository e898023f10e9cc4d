// kill -9 of the relay between SQLite and a file (F1 to F4).
#include <filesystem>
#include <string>

#include <gtest/gtest.h>

#include <postrider/store/sqlite.hpp>

#include "features/relay/file_lines.hpp"
#include "support/drain_run.hpp"

namespace postrider::testing {
namespace {

constexpr std::string_view configuration = R"(
store = "sqlite:app.db"

[[routes]]
name = "all"
to = "file:events.jsonl"
)";

TEST(RelayKill, F1_to_F4_at_50_random_moments_from_SQLite_to_a_file) {
  Workshop shop;
  shop.write("postrider.toml", std::string(configuration) + std::string(relay_settings));
  shop.write("events.jsonl", "");
  ASSERT_EQ(shop.run({"migrate"}).code, 0);
  SqliteOptions options;
  options.path = shop.path("app.db").string();
  DrainRun run;
  run.open_store = [options] { return make_sqlite_store(options); };
  run.arrived = [&shop] { return lines_of(shop); };
  run.progress = [&shop] { return std::filesystem::file_size(shop.path("events.jsonl")); };
  run.progress_per_event = 250;  // bytes of a line, a little less than it has
  expect_survival(shop, run);
}

}  // namespace
}  // namespace postrider::testing
