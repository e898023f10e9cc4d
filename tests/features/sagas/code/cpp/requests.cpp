#include "features/sagas/code/cpp/requests.hpp"

#include <array>
#include <iostream>

#include <nlohmann/json.hpp>

#include <postrider/saga/client.hpp>

#include "clients/cpp/connections.hpp"
#include "store/sql/connection.hpp"

namespace actor {
namespace {

using namespace postrider;
using nlohmann::json;

std::optional<std::string> text_in(const json& request, const char* name) {
  if (request.value(name, json()).is_null()) return std::nullopt;
  return request[name].get<std::string>();
}

json name_of(SagaSent sent) {
  constexpr std::array names{"sent", "not_started", "duplicate", "finished", "past_pivot"};
  return names.at(static_cast<std::size_t>(sent));
}

json list_keys(const Transaction& tx, const json& request) {
  SagaQuery query{text_in(request, "saga"), std::nullopt, request.value("stuck", false),
                  request.value("limit", 100), text_in(request, "after")};
  if (const auto state = text_in(request, "state")) {
    query.state = parse_saga_state(*state);
    if (!query.state)
      throw Exception({ErrorCode::invalid_argument, Disposition::reject, "", "", ""});
  }
  const auto page = list_sagas(tx, query);
  json keys = json::array();
  for (const auto& each : page.sagas)
    keys.push_back(each.key);
  return {{"keys", keys}, {"next", page.next.value_or("")}};
}

json wait_for_end(const Transaction& tx, const UntypedSaga& saga, const json& request) {
  try {
    const auto ended =
        wait_for_saga(tx, saga, request.value("key", ""), milliseconds(request.value("ms", 0)));
    if (ended.state != SagaState::completed) return to_string(ended.state);
    return json::parse(ended.result_as<JsonText>().text);
  } catch (const Exception& failure) {
    return to_string(failure.code());
  }
}

json respond(const Transaction& tx, const json& request) {
  const SagaType<JsonText> saga(request.value("saga", ""),
                                {request.value("version", 0), text_in(request, "queue")});
  const auto op = request.value("op", "");
  const auto key = request.value("key", "");
  if (op == "start") return start_saga(tx, saga, key, {request["input"].dump()});
  if (op == "cancel") return name_of(cancel_saga(tx, saga, key));
  if (op == "list") return list_keys(tx, request);
  if (op == "wait") return wait_for_end(tx, saga, request);
  if (op == "signal") {
    return name_of(signal_saga(tx, saga, key, request.value("name", ""),
                               JsonText{request["value"].dump()},
                               {text_in(request, "idempotency_key")}));
  }
  const auto found = get_saga(tx, saga, key);
  if (!found) return nullptr;
  return {{"state", to_string(found->state)},
          {"result", json::parse(found->result.value_or("null"))},
          {"failure_code", found->failure_code},
          {"stuck_reason", found->stuck_reason},
          {"version", found->version}};
}

json respond_on(Connection& connection, const json& request) {
  if (request["op"] == "wait") return {{"result", respond(connection.tx(), request)}};
  json response;
  if (request.contains("collected")) {
    Statements statements(connection.tx().session().sql_dialect());
    respond({statements, outbox_options()}, request);
    for (const auto& each : statements)
      response["result"].push_back(json::array({each.sql, each.values}));
    return response;
  }
  connection.begin();
  try {
    response["result"] = respond(connection.tx(), request);
  } catch (const Exception& failure) {
    if (failure.error().disposition != Disposition::reject) throw;
    // This commits, to show that nothing was written.
    response = {{"error", failure.code() == ErrorCode::key_reused ? "key_reused" : "invalid"}};
  }
  request.value("rollback", false) ? connection.roll_back() : connection.commit();
  return response;
}

}  // namespace

void serve_saga_requests(const std::string& driver) {
  const auto connection = connect(driver);
  for (std::string line; std::getline(std::cin, line);)
    std::cout << respond_on(*connection, json::parse(line)) << std::endl;
}

}  // namespace actor
