#pragma once
/// \file
/// A double of Telegram's Bot API on a real socket, as unhelpful as the original: it recognises no
/// duplicate, and can deliver a message without saying so. It shares no code with the publisher.
///
/// Thread safety: any thread.

#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <postrider/clock.hpp>

#include "support/servers/http_endpoint.hpp"

namespace postrider::testing {

class BotApi {
 public:
  static constexpr const char* token = "123456:c4n4ry-Of_the-token";

  struct Delivered {
    std::string chat;
    std::string text;
    std::string body;
    Instant at;
  };

  /// An error in the API's form; `parameters` is a JSON object or empty.
  static Reply error(int code, const std::string& description, const std::string& parameters = "");
  static Reply blocked() { return error(403, "Forbidden: bot was blocked by the user"); }
  static Reply migrated(const std::string& to);
  /// With the wait in the body and in the header.
  static Reply flood(std::int64_t seconds);

  explicit BotApi(const Clock& clock = system_clock()) : clock_(clock) {}

  /// Every request for `chat` is refused so, until `heal`.
  void refuse_always(const std::string& chat, Reply reply);
  void heal(const std::string& chat);
  /// Each call scripts one more request for `chat`: it is not delivered, and answered so.
  void refuse_next(const std::string& chat, Reply reply);
  /// The same, but it is delivered, whatever the answer says.
  void deliver_next(const std::string& chat, Reply reply);
  /// Every request for any method gets `reply` and delivers nothing. An empty one ends the outage.
  void set_outage(std::optional<Reply> reply);
  /// From now on the published limits hold, in sliding windows; what exceeds one gets a 429.
  void enforce_limits();

  [[nodiscard]] std::vector<Delivered> delivered();
  /// What the people in `chat` have read.
  [[nodiscard]] std::vector<std::string> texts(const std::string& chat);
  [[nodiscard]] std::size_t requests() { return endpoint_.requests().size(); }
  [[nodiscard]] std::string url() const { return endpoint_.url(""); }
  [[nodiscard]] HttpEndpoint& endpoint() { return endpoint_; }

 private:
  struct Step {
    Reply reply;
    bool delivers = false;
  };

  Reply answer(const SeenRequest& request);
  Reply send(const Delivered& message);
  [[nodiscard]] bool exceeds_limits(const Delivered& message) const;

  const Clock& clock_;
  std::mutex mutex_;
  std::map<std::string, Reply> refusals_;
  std::map<std::string, std::deque<Step>> scripts_;
  std::map<std::string, std::int64_t> last_message_ids_;
  std::vector<Delivered> delivered_;
  std::optional<Reply> outage_;
  bool limited_ = false;
  HttpEndpoint endpoint_{
      [this](const SeenRequest& request, std::size_t) { return answer(request); }};
};

}  // namespace postrider::testing
