// A script cannot block, so an idle member waits in a plain XREAD, which consumes nothing and
// returns when the stream grows. A member that holds entries polls instead: a blocked connection
// would delay its acknowledgements.

#include <postrider/consumer/redis.hpp>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/repeated_headers.hpp"
#include "connectors/common/option_checks.hpp"
#include "connectors/common/pull_consumer.hpp"
#include "connectors/redis/group_scripts.hpp"
#include "connectors/redis/redis_errors.hpp"
#include "connectors/redis/redis_login.hpp"

namespace postrider {
namespace redis {
namespace {

constexpr milliseconds idle_block{100};  // also how often a standby looks for abandoned entries
constexpr milliseconds busy_poll{10};
constexpr int reports_per_claim = 4;

std::string take_field(Headers& fields, const std::string& name) {
  auto field = fields.extract(name);
  return field ? std::move(field.mapped()) : std::string();
}

/// Whether the fields are those of an outbox event in the extended format of Debezium Server.
bool is_debezium_event(const Headers& fields) {
  if (!fields.contains("value")) return false;
  const auto id = fields.find("id");
  const bool has_uuid = id != fields.end() && Uuid::parse(id->second).ok();
  return fields.contains("key") ? fields.contains("ID") || has_uuid
                                : fields.contains("ID") && has_uuid;
}

void take_body_and_key(IncomingMessage& message) {
  auto& fields = message.headers;
  if (fields.contains("payload")) {
    message.body = take_field(fields, "payload");
  } else if (fields.size() == 1 && fields.begin()->first.starts_with('{')) {
    // In the compact format of Debezium Server, the only field is named after the key.
    message.key = fields.begin()->first;
    message.body = take_field(fields, message.key);
  } else {
    if (is_debezium_event(fields)) message.properties["format"] = "debezium";
    message.body = take_field(fields, "value");
    message.key = take_field(fields, "key");
  }
}

Headers fields_of(const Reply& list) {
  HeaderList fields;
  for (std::size_t i = 0; i < list.elements.size(); i += 2)
    fields.emplace_back(list[i].text, list[i + 1].text);
  return number_repeated<Headers>(std::move(fields), PlainValue::first);
}

pull::Entry entry_of(const Reply& reply, const std::string& stream, bool redelivered) {
  const auto& id = reply[0].text;
  IncomingMessage message;
  message.redelivered = redelivered;
  message.topic = stream;
  message.position = stream + ':' + id;
  message.properties = {{"broker", "redis"}, {"entry_id", id}};
  message.headers = fields_of(reply[1]);
  take_body_and_key(message);
  return {id, id, std::move(message)};
}

class GroupMember final : public pull::Subscription {
 public:
  GroupMember(RedisConsumerOptions options, std::string name, std::shared_ptr<KnownNodes> nodes,
              Connection connection)
      : options_(std::move(options)),
        name_(std::move(name)),
        nodes_(std::move(nodes)),
        connection_(std::move(connection)) {}

  /// Makes what this member holds, also from an earlier connection, free for anybody to claim.
  Result<void> release(Deadline deadline) {
    for (const auto script : {set_idle_script, prune_script}) {
      if (auto ran = run(script, options_.claim_after, 0, deadline); !ran) return ran.error();
    }
    return {};
  }

  Result<pull::Fetched> fetch(pull::Demand demand, const Bell& bell,
                              milliseconds patience) override {
    if (demand.messages > 0 && !blocked_) {
      auto fetched = read(demand.messages);
      if (!fetched || !fetched->entries.empty() || fetched->vanished > 0) return fetched;
      if (demand.holding) {
        patience = std::min(patience, busy_poll);
      } else {
        block();
      }
    }
    if (auto waited = wait(&bell, patience); !waited) return waited.error();
    return pull::Fetched{};
  }

  Result<void> acknowledge(const std::vector<pull::Handle>& handles, Deadline deadline) override {
    Command command{"XACK", options_.stream, options_.group};
    for (const auto& handle : handles)
      command.add({handle});
    if (auto reply = call(command, deadline); !reply) return reply.error();
    return {};
  }

  Result<std::set<pull::Handle>> keep(const std::vector<pull::Handle>& handles,
                                      Deadline deadline) override {
    const auto ours = run(set_idle_script, milliseconds(0), 0, deadline, handles);
    if (!ours) return ours.error();
    std::set lost(handles.begin(), handles.end());
    for (const auto& id : ours->elements)
      lost.erase(id.text);
    return lost;
  }

  Result<std::optional<std::int64_t>> lag(Deadline deadline) override {
    while (blocked_) {
      if (auto waited = wait(nullptr, idle_block); !waited) return waited.error();
    }
    const auto groups = call({"XINFO", "GROUPS", options_.stream}, deadline);
    if (!groups) return groups.error();
    for (const auto& group : groups->elements) {
      if (group.field("name").text == options_.group &&
          group.field("lag").kind == Reply::Kind::integer)
        return std::optional(group.field("lag").integer);
    }
    return std::optional<std::int64_t>();
  }

  // If this fails, the entries are claimed after `claim_after`.
  void leave(Deadline deadline) override {
    if (!blocked_) (void)release(deadline);
  }

 private:
  // The group and its pending entries migrate with the stream, so the member keeps what it holds.
  Result<Reply> call(const Command& command, Deadline deadline) {
    return call_owner(options_, *nodes_, connection_, command, deadline);
  }

  Result<Reply> run(std::string_view script, milliseconds idle, std::size_t count,
                    Deadline deadline, const std::vector<pull::Handle>& held = {}) {
    Command command{"EVAL", script, "1", options_.stream, options_.group, name_};
    command.add({std::to_string(idle.count()), std::to_string(count),
                 options_.ordered ? "ordered" : "shared"});
    for (const auto& handle : held)
      command.add({handle});
    return call(command, deadline);
  }

  Result<pull::Fetched> read(std::size_t count) {
    const auto answer =
        run(fetch_script, options_.claim_after, count, Deadline::after(options_.connect_timeout));
    if (!answer) return answer.error();
    const auto& reply = *answer;
    pull::Fetched fetched{{}, static_cast<std::size_t>(reply[2].integer)};
    for (const auto& entry : reply[0].elements)
      fetched.entries.push_back(entry_of(entry, options_.stream, reply[1].integer == 1));
    return fetched;
  }

  void block() {
    connection_.append({"XREAD", "COUNT", "1", "BLOCK", std::to_string(idle_block.count()),
                        "STREAMS", options_.stream, "$"});
    blocked_ = true;
    unblocked_by_ = Deadline::after(2 * idle_block + options_.connect_timeout);
  }

  Result<void> wait(const Bell* bell, milliseconds patience) {
    std::vector<Reply> replies;
    if (auto alive = connection_.exchange(replies, bell, patience); !alive) return alive;
    if (replies.empty())
      return blocked_ && unblocked_by_.passed() ? timeout_error() : Result<void>();
    blocked_ = false;
    if (parse_redirection(replies[0].text, connection_.address())) return {};  // `read` follows it.
    if (replies[0].kind == Reply::Kind::error) return find_error(replies[0].text).error("redis");
    return {};
  }

  const RedisConsumerOptions options_;
  const std::string name_;
  const std::shared_ptr<KnownNodes> nodes_;
  Connection connection_;
  bool blocked_ = false;  // only while nothing is held
  Deadline unblocked_by_ = Deadline::after({});
};

Result<std::unique_ptr<pull::Subscription>> join(const RedisConsumerOptions& options,
                                                 const std::string& name,
                                                 const std::shared_ptr<KnownNodes>& nodes,
                                                 std::size_t turn) {
  if (auto valid = broker::require_none(validate(options)); !valid) return valid.error();
  auto connection = connect_to_primary(options, *nodes, turn);
  if (!connection) return connection.error();
  auto member = std::make_unique<GroupMember>(options, name, nodes, std::move(connection).value());
  const auto released = member->release(Deadline::after(options.connect_timeout));
  if (!released) return released.error();
  return {std::move(member)};
}

}  // namespace
}  // namespace redis

std::vector<std::string> validate(const RedisConsumerOptions& options) {
  auto faults = redis::faults_of(options);
  if (options.stream.empty()) faults.emplace_back("stream is empty; name the key of the stream.");
  if (options.group.empty()) faults.emplace_back("group is empty; name the consumer group.");
  broker::check_timeout("claim_after", options.claim_after, faults);
  return faults;
}

std::unique_ptr<Consumer> make_redis_consumer(RedisConsumerOptions options) {
  const ConsumerTraits traits{"redis", options.claim_after / redis::reports_per_claim,
                              "redis:" + options.stream};
  const auto name = "postrider-" + std::to_string(system_random()->next());
  return pull::make_consumer(traits, std::bind_front(redis::join, std::move(options), name,
                                                     std::make_shared<redis::KnownNodes>()));
}

}  // namespace postrider
