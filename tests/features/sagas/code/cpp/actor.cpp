// The C++ client behind the cases of this suite; see ../README.md.

#include <sstream>
#include <thread>

#include <postrider/app/pqxx.hpp>

#include "clients/cpp/connections.hpp"
#include "features/sagas/code/cpp/director.hpp"
#include "features/sagas/code/cpp/requests.hpp"
#include "store/sql/connection.hpp"

namespace actor {
namespace {

using namespace postrider;

struct EffectDone {
  std::string key;
  std::string label;
};
POSTRIDER_EVENT(EffectDone, "effect.done", key, label)

SagaType<JsonText> flow_type() {
  return SagaType<JsonText>("flow",
                            {.version = std::stoi(variable("ACTOR_VERSION")), .announce = true});
}

std::vector<milliseconds> delays_in(const json& op, const char* name) {
  const auto counts = op[name].get<std::vector<std::int64_t>>();
  return {counts.begin(), counts.end()};
}

std::optional<milliseconds> timeout_in(const json& op) {
  if (op.value("timeout_ms", json()).is_null()) return std::nullopt;
  return milliseconds(op["timeout_ms"].get<std::int64_t>());
}

void execute(const Transaction& tx, std::string_view sql, std::vector<SqlParameter> values = {}) {
  static_cast<void>(tx.session().run({"actor", sql, std::move(values), {}}).value());
}

/// The action or the undo of one step.
struct Act {
  SagaSteps& saga;
  const std::string& tenant;
  const json& op;
  std::string label;

  JsonText operator()(const std::string& key, const json& input, const json& result) const {
    return obey(nullptr, key, input, result);
  }
  JsonText operator()(FaultyTransaction* tx, const json& input, const json& result) const {
    return (*this)(tx->inner, input, result);
  }
  JsonText operator()(const Transaction& tx, const json& input, const json& result) const {
    execute(tx, "INSERT INTO effects (saga_key, label) VALUES (:key, :label)",
            {{":key", saga.key()}, {":label", label}});
    add(tx, EffectDone{saga.key(), label});
    return obey(&tx, nullptr, input, result);
  }

  JsonText obey(const Transaction* tx, const json& key, const json& input,
                const json& result) const {
    const auto& step = saga.current_step();
    const auto answer = ask({{"ask", "act"},
                             {"key", saga.key()},
                             {"label", label},
                             {"idempotency_key", key},
                             {"input", input},
                             {"result", result},
                             {"tenant", tenant},
                             {"attempt", step.number},
                             {"is_retry", step.is_retry}},
                            timeout_in(op) ? step.stop : std::stop_token());
    const auto& then = answer["then"];
    const auto& value = answer["value"];
    if (then == "refuse") throw Refused{value.get<std::string>()};
    if (then == "fail") throw StepFailed(value.get<std::string>());
    if (then == "error") throw std::runtime_error("c4n4ry");
    if (then == "not_json") return {"{"};
    if (then == "commit" && tx != nullptr) execute(*tx, "COMMIT");
    std::istringstream statements(then == "sql" ? value.get<std::string>() : "");
    for (std::string each; tx != nullptr && std::getline(statements, each);)
      execute(*tx, each);
    if (then == "block") std::this_thread::sleep_for(milliseconds(value.get<int>()));
    if (then == "nest") saga.sleep("inner", {});
    return {value.dump()};
  }
};

/// `take` calls `transaction` or `step`, whose functions get a `First`. They refer to the variables
/// of this function, as an application's would.
template <class First, class Take>
json take_step(SagaSteps& saga, const json& op, const std::string& tenant, const Take& take) {
  const auto name = op.value("name", "");
  const StepOptions options{delays_in(op, "retry_ms"), delays_in(op, "undo_retry_ms"),
                            timeout_in(op)};
  const auto action = [&](First first, const JsonText& input) {
    return Act{saga, tenant, op, name}(first, json::parse(input.text), nullptr);
  };
  const auto undo = [&](First first, const JsonText& input, const std::optional<JsonText>& result) {
    Act{saga, tenant, op, "undo " + name}(first, json::parse(input.text),
                                          result ? json::parse(result->text) : json());
  };
  const JsonText input{op.value("input", json()).dump()};
  const auto plain_action = [&](First first) { return action(first, input); };
  const auto plain_undo = [&](First first, const std::optional<JsonText>& result) {
    undo(first, input, result);
  };
  const bool has_undo = op["undo"] == true;
  if (op.contains("input"))
    return json::parse((has_undo ? take(name, input, action, undo, options)
                                 : take(name, input, action, nullptr, options))
                           .text);
  return json::parse((has_undo ? take(name, plain_action, plain_undo, options)
                               : take(name, plain_action, nullptr, options))
                         .text);
}

class Script {
 public:
  using TakeTransaction = std::function<json(const json& op, const std::string& tenant)>;

  Script(SagaSteps& saga, TakeTransaction transaction)
      : saga_(saga), transaction_(std::move(transaction)) {}

  json follow(const json& script, const std::string& tenant) {
    auto results = json::array();
    for (const auto& op : script) {
      const auto catches = op.value("catch", "");
      try {
        results.push_back(perform(op, tenant));
      } catch (const StepFailed& failed) {
        if (catches.empty()) throw;
        if (catches == "refusal") results.push_back({{"caught", failed.code}});
        if (catches == "failure")
          results.push_back(json::array({failed.error_type, failed.error_message}));
      } catch (const Refused& refused) {
        if (catches.empty()) throw;
        if (catches == "refusal") results.push_back({{"caught", refused.code}});
      } catch (...) {
        if (catches != "everything") throw;
      }
    }
    return results;
  }

 private:
  json perform(const json& op, const std::string& tenant) {
    const auto kind = op.value("op", "");
    const auto name = op.value("name", "");
    const auto outside = [&](const auto&... arguments) { return saga_.step(arguments...); };
    if (kind == "transaction") return transaction_(op, tenant);
    if (kind == "step") return take_step<const std::string&>(saga_, op, tenant, outside);
    if (kind == "tenant") return follow(op["then"], name);
    if (kind == "if")
      return follow(op[perform(op["test"], tenant) == true ? "then" : "else"], tenant);
    if (kind == "patched") return saga_.patched(name);
    if (kind == "call") return call(name, op);
    if (kind == "map") return map(name, op["inputs"]);
    if (kind == "wait") {
      const auto signal =
          saga_.wait_any(name, op["signals"].get<std::vector<std::string>>(), timeout_in(op));
      return signal ? json::array({signal->name, json::parse(signal->value)}) : json();
    }
    if (kind == "refuse") throw Refused{op.value("code", "")};
    if (kind == "bug") throw std::runtime_error("c4n4ry");
    if (kind == "deprecate") saga_.deprecate_patch(name);
    if (kind == "sleep") saga_.sleep(name, milliseconds(op["ms"].get<std::int64_t>()));
    if (kind == "pivot") saga_.pivot();
    return nullptr;
  }

  json call(const std::string& name, const json& op) {
    CallOptions options{std::nullopt, timeout_in(op), delays_in(op, "retry_ms"),
                        delays_in(op, "undo_retry_ms")};
    if (op["undo"].is_string()) options.undo = op["undo"].get_ref<const std::string&>();
    return json::parse(
        saga_.call<JsonText>(name, op.value("command", ""), JsonText{op["payload"].dump()}, options)
            .text);
  }

  json map(const std::string& name, const json& inputs) {
    std::vector<JsonText> texts;
    for (const auto& input : inputs)
      texts.push_back({input.dump()});
    auto results = json::array();
    for (const auto& result : saga_.map(name, flow_type(), texts))
      results.push_back(json::parse(result.text));
    return results;
  }

  SagaSteps& saga_;
  TakeTransaction transaction_;
};

template <class Tx>
JsonText follow_script(SagaRun<Tx>& saga, const JsonText& input) {
  const auto inside = [&](const auto&... arguments) { return saga.transaction(arguments...); };
  Script script(saga, [&](const json& op, const std::string& tenant) {
    return take_step<typename SagaRun<Tx>::Handle>(saga, op, tenant, inside);
  });
  const auto operations = ask({{"ask", "script"},
                               {"version", saga.version()},
                               {"release", std::stoi(variable("ACTOR_RELEASE"))},
                               {"input", json::parse(input.text)}});
  return {script.follow(operations, "").dump()};
}

template <class Tx>
void work() {
  App app(app_options());
  const auto flow = flow_type();
  app.saga(flow, follow_script<Tx>);
  app.saga(SagaType<JsonText>("placed", {flow.settings().version, "elsewhere"}), follow_script<Tx>);
  app.saga(SagaType<JsonText>("timed", {.deadline = std::chrono::hours(1), .announce = true}),
           follow_script<Tx>);
  app.run();
}

}  // namespace
}  // namespace actor

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv, argv + argc);
  if (arguments.at(1) == "requests") {
    actor::serve_saga_requests(arguments.at(2));
  } else if (!actor::variable("ACTOR_COMMITS").empty()) {
    actor::work<actor::FaultyTransaction*>();
  } else if (arguments.at(2) == "pqxx") {
    actor::work<pqxx::work>();
  } else {
    actor::work<postrider::Transaction>();
  }
}
