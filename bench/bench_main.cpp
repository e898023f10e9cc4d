// Measures and writes a file of results, which scripts/bench-report reads. Exit codes: 0 success,
// 1 a measurement failed, 64 usage, 77 PostgreSQL is not installed here.
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <string>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "bench/rounds.hpp"

namespace postrider::bench {
namespace {

constexpr int skipped = 77;

struct Wishes {
  Sizes sizes;
  std::string out;
};

// What has a default here is bounded so that a slip of a finger does not fill the disk.
void read_words(CLI::App& app, Wishes& wishes, int count, char** words) {
  constexpr std::int64_t most_events = 100'000'000;
  auto& sizes = wishes.sizes;
  app.add_option("--out", wishes.out, "Write the results here, as JSON")
      ->type_name("FILE")
      ->required();
  app.add_option("--only", sizes.only, "Measure only these blocks")
      ->check(CLI::IsMember(Run::block_names()));
  app.add_option("--destination", sizes.destinations,
                 "Measure only these in the block destinations, such as kafka or mail");
  app.add_option("--pairs", sizes.pairs, "Pairs of measurements for each figure")
      ->check(CLI::Range(1, 100))
      ->capture_default_str();
  app.add_option("--small", sizes.small, "Events of a normal drain")
      ->check(CLI::Range(std::int64_t{1}, most_events))
      ->capture_default_str();
  app.add_option("--large", sizes.large, "Events of the block large_table; 700 bytes of disk each")
      ->check(CLI::Range(std::int64_t{1}, most_events))
      ->capture_default_str();
  const auto shrink = [&sizes] {
    sizes.small = 300;
    sizes.large = 600;
    sizes.sagas = 10;
    sizes.sample_ms = 200;
    sizes.kills = 1;
    sizes.pairs = 1;
  };
  app.add_flag_callback("--smoke", shrink, "Use a few hundred events, to check that it all works");
  app.footer(
      "Examples:\n  bench --out results.json\n"
      "  bench --out results.json --only large_table --large 10000000");
  app.parse(count, words);
}

// Written beside and then moved, so that there is never half a file.
void write(const std::filesystem::path& file, const nlohmann::ordered_json& results) {
  if (file.has_parent_path()) std::filesystem::create_directories(file.parent_path());
  auto beside = file;
  beside += ".new";
  std::ofstream(beside) << results.dump(2) << "\n";
  std::filesystem::rename(beside, file);
}

int measure(const Wishes& wishes, const std::string& programs) {
  if (const auto why = testing::why_no_postgres(); !why.empty()) {
    std::cerr << "bench: " << why << "\n";
    return std::getenv("CI") == nullptr ? skipped : 1;
  }
  const auto keep = [&](const nlohmann::ordered_json& results) { write(wishes.out, results); };
  return Run(wishes.sizes, programs).measure(keep) ? 0 : 1;
}

}  // namespace
}  // namespace postrider::bench

int main(int count, char** words) {
  using namespace postrider::bench;
  constexpr int usage = 64;
  CLI::App app("Measures Postrider beside pollers and bare client libraries.", "bench");
  try {
    Wishes wishes;
    read_words(app, wishes, count, words);
    return measure(wishes, std::filesystem::canonical(words[0]).parent_path());
  } catch (const CLI::ParseError& ended) {
    return app.exit(ended) == 0 ? 0 : usage;
  } catch (const std::exception& failure) {
    std::cerr << "bench: " << failure.what() << "\n";
    return 1;
  }
}
