#include <postrider/publisher/http.hpp>

#include "faults/scenarios/world.hpp"
#include "support/servers/http_endpoint.hpp"

namespace postrider::scenarios {
namespace {

class HttpDestination final : public DestinationHarness {
 public:
  std::unique_ptr<Publisher> open_publisher() override {
    HttpOptions options;
    options.url = endpoint_.url();
    options.plain_http = true;
    options.allow = {"127.0.0.1"};
    return one_at_a_time(make_http_publisher(options));
  }
  std::vector<std::string> received_ids() override {
    std::vector<std::string> ids;
    for (const auto& request : endpoint_.requests())
      ids.push_back(request.header("webhook-id"));
    return ids;
  }

 private:
  testing::HttpEndpoint endpoint_;
};

}  // namespace

DestinationKind destination_kind() {
  return {"http", [] { return std::make_unique<HttpDestination>(); }};
}

}  // namespace postrider::scenarios
