// Reads the sagas that are functions.

#include <fmt/format.h>

#include "client/saga_sending.hpp"
#include "values/name_check.hpp"

namespace postrider {
namespace client {
namespace {

constexpr int max_listed_sagas = 1000;

struct StoredWait {
  std::string step;
};
POSTRIDER_STRUCT(StoredWait, step)

struct ReaderProgress {
  std::optional<StoredWait> wait;
};
POSTRIDER_STRUCT(ReaderProgress, wait)

SagaInfo saga_info_in(const store::Query& row) {
  const auto progress = decode_payload<ReaderProgress>(row.text(8));
  return {.id = row.text(0),
          .name = row.text(1),
          .key = row.text(2),
          .state = parse_saga_state(row.text(3)).value_or(SagaState::running),
          .version = row.integer(4),
          .finished = !row.is_null(5),
          .failure_code = row.text(6),
          .stuck_reason = row.text(7),
          .waiting_for = progress && progress->wait ? progress->wait->step : "",
          .result = row.optional_text(9)};
}

std::optional<SagaInfo> read_saga(store::Session& session, const std::string& id) {
  return statement(session, "saga_read").bind(":id", id).first(saga_info_in).value();
}

[[noreturn]] void throw_no_saga(std::string message) {
  throw Exception({ErrorCode::not_found, Disposition::reject, std::move(message), "saga", ""});
}

std::string state_of(const SagaInfo& saga) {
  const auto& code = saga.stuck_reason.empty() ? saga.failure_code : saga.stuck_reason;
  return fmt::format("the saga {} {} is {}{}", saga.name, saga.id, to_string(saga.state),
                     code.empty() ? "" : fmt::format(" ({})", code));
}

}  // namespace
}  // namespace client

const std::string& SagaInfo::required_result() const {
  if (result) return *result;
  client::throw_no_saga(client::state_of(*this) +
                        ", and has no result here. Read a completed saga with get_saga.");
}

std::optional<SagaInfo> get_saga(const Transaction& tx, const UntypedSaga& saga,
                                 const SagaKey& key) {
  return client::read_saga(client::reading_of(tx).session, client::saga_id(saga.name(), key.text));
}

SagaList list_sagas(const Transaction& tx, const SagaQuery& query) {
  if (query.limit < 1 || query.limit > client::max_listed_sagas)
    client::refuse(fmt::format("the limit is {}. Give 1 to 1000.", query.limit));
  check_text("the saga's name", query.name.value_or("")).value();
  check_text("`after`", query.after.value_or("")).value();
  auto& session = client::reading_of(tx).session;
  auto rows = client::statement(session, "saga_page");
  rows.bind_if(":saga", query.name).bind_if(":after", query.after);
  rows.bind(":stuck", std::int64_t{query.stuck}).bind(":limit", query.limit + 1);
  if (query.state) rows.bind(":state", to_string(*query.state));
  SagaList page{rows.all(client::saga_info_in).value(), std::nullopt};
  if (std::ssize(page.sagas) > query.limit) {
    page.sagas.pop_back();
    page.next = page.sagas.back().id;
  } else if (query.after && page.sagas.empty() && !client::read_saga(session, *query.after)) {
    client::throw_no_saga("the saga that `after` names does not exist. Begin at the first page.");
  }
  return page;
}

SagaInfo wait_for_saga(const Transaction& connection, const UntypedSaga& saga, const SagaKey& key,
                       SaturatedDuration timeout) {
  const auto id = client::saga_id(saga.name(), key.text);
  std::optional<SagaInfo> found;
  const auto has_finished = [&](store::Session& session) {
    found = client::read_saga(session, id);
    if (found) return found->finished;
    client::throw_no_saga(fmt::format(
        "there is no saga {}. Check that its start has committed, and that it was not purged.",
        id));
  };
  if (client::poll("wait_for_saga", connection, timeout, has_finished)) return *std::move(found);
  throw Exception({ErrorCode::timeout, Disposition::retry,
                   fmt::format("{} after {} ms. Run `postrider saga show` to see why.",
                               client::state_of(*found), timeout.count()),
                   "saga", ""});
}

}  // namespace postrider
