#include <fstream>

#include <nlohmann/json.hpp>

#include <postrider/publisher/file.hpp>

#include "faults/scenarios/world.hpp"
#include "support/servers/loopback.hpp"

namespace postrider::scenarios {
namespace {

class FileDestination final : public DestinationHarness {
 public:
  std::unique_ptr<Publisher> open_publisher() override {
    FileOptions options;
    options.path = path_;
    return make_file_publisher(options);
  }
  std::vector<std::string> received_ids() override {
    std::vector<std::string> ids;
    std::ifstream lines(path_);
    for (std::string line; std::getline(lines, line);)
      ids.push_back(nlohmann::json::parse(line).at("id").get<std::string>());
    return ids;
  }

 private:
  testing::TemporaryFolder folder_{"scenario"};
  const std::string path_ = folder_.file("events.jsonl");
};

}  // namespace

DestinationKind destination_kind() {
  return {"file", [] { return std::make_unique<FileDestination>(); }};
}

}  // namespace postrider::scenarios
