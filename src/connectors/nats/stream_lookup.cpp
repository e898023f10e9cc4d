#include "connectors/nats/stream_lookup.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "base/try.hpp"
#include "connectors/nats/jetstream_reply.hpp"
#include "connectors/nats/nats_errors.hpp"

namespace postrider::nats {
namespace {

/// A lookup counts towards the timeout of the messages that wait for it.
constexpr milliseconds max_lookup_timeout{2'000};
/// The messages of one window share a refusal, instead of asking one by one.
constexpr milliseconds refusal_lifetime{500};

Result<Packet> ask_jetstream(Connection& connection, const std::string& api,
                             const std::string& request, Deadline deadline) {
  auto alive = connection.publish(Packet("$JS.API." + api, connection.reply_subject(0), request));
  std::vector<Packet> replies;
  while (alive && replies.empty() && !deadline.passed())
    alive = connection.receive(replies, nullptr, deadline.remaining());
  if (replies.empty()) return alive ? error_of(NATS_TIMEOUT) : alive.error();
  return std::move(replies.front());
}

Result<StreamSettings> settings_for(NatsOptions options, const std::string& subject) {
  options.connect_timeout = std::min(options.connect_timeout, max_lookup_timeout);
  auto connection = POSTRIDER_TRY(Connection::open(options));
  const auto deadline = Deadline::after(options.connect_timeout);
  auto stream = options.stream;
  if (stream.empty()) stream = POSTRIDER_TRY(find_stream_name(connection, subject, deadline));
  if (!is_name(stream)) return error_of(NATS_NO_RESPONDERS);
  const auto info =
      POSTRIDER_TRY(ask_jetstream(connection, "STREAM.INFO." + stream, "{}", deadline));
  return stream_settings_of(info);
}

bool subject_matches(std::string_view filter, std::string_view subject) {
  while (!filter.empty() && !subject.empty()) {
    const auto wanted = take_until(filter, ".");
    if (wanted == ">") return true;
    if (const auto token = take_until(subject, "."); wanted != "*" && wanted != token) return false;
  }
  return filter.empty() && subject.empty();
}

Error stream_in_memory() {
  return {ErrorCode::config_invalid, Disposition::stop,
          "The stream is in memory, so a restart would lose events. Create it with file storage, "
          "or set nats.allow_loss = true on the route.",
          "nats", ""};
}

}  // namespace

Result<std::string> find_stream_name(Connection& connection, const std::string& subject,
                                     Deadline deadline) {
  const auto reply = POSTRIDER_TRY(
      ask_jetstream(connection, "STREAM.NAMES", stream_names_request(subject), deadline));
  return first_stream_name(reply);
}

Result<void> StorageCheck::admit(const std::string& subject) {
  if (options_.allow_loss) return {};
  if (refusal_ && !refusal_->expiry.passed()) return stream_in_memory();
  if (const auto expired = std::exchange(refusal_, std::nullopt))
    POSTRIDER_TRY(examine(expired->subject));
  const auto covers = [&](const std::string& filter) { return subject_matches(filter, subject); };
  return std::ranges::any_of(admitted_, covers) ? Result<void>() : examine(subject);
}

Result<void> StorageCheck::examine(const std::string& subject) {
  const auto stream = settings_for(options_, subject);
  if (stream && stream->in_memory) {
    refusal_ = {subject, Deadline::after(refusal_lifetime)};
    return stream_in_memory();
  }
  const auto covers = [&](const std::string& filter) { return subject_matches(filter, subject); };
  if (stream && options_.stream.empty() && std::ranges::any_of(stream->subjects, covers)) {
    admitted_.insert(admitted_.end(), stream->subjects.begin(), stream->subjects.end());
  } else {
    admitted_ = {">"};  // The route has only this stream, or further questions would fail too.
  }
  return {};
}

}  // namespace postrider::nats
