#include <map>
#include <stdexcept>

#include <postrider/saga.hpp>
#include <postrider/store/sagas.hpp>

#include "bench/sagas.hpp"
#include "core/sagas/saga_machine.hpp"
#include "store/sql/database.hpp"

namespace postrider::bench {
namespace {

struct Work {};
POSTRIDER_EVENT(Work, "bench.do")

Saga<Work> five_steps() {
  const auto same = [](const Work& work) { return work; };
  const auto numbered = [&](int number) {
    return step<Work>(std::to_string(number)).send(same).undo(same);
  };
  return saga<Work>("bench", 1)
      .then(numbered(1))
      .then(numbered(2))
      .then(numbered(3))
      .then(numbered(4))
      .then(numbered(saga_steps))
      .build();
}

void require(const Result<void>& result) {
  if (!result) throw std::runtime_error(describe(result.error()));
}

struct Orchestrator {
  Saga<Work> definition = five_steps();
  Sagas sagas;
  std::map<std::int64_t, std::string> ids;

  Result<void> take(const SagaTransaction& transaction, std::int64_t number, int message) {
    auto& id = ids[number];
    if (message == 0) {
      const auto started = sagas.start(transaction, definition, Work{});
      if (!started) return started.error();
      id = *started;
      return {};
    }
    Event reply;
    reply.type = saga_event_type("bench", "reply");
    reply.headers =
        reply_event({id, core::derived_id(id, std::to_string(message), "0"), reply.type},
                    {AnswerKind::ok})
            .headers;
    if (const auto handled = sagas.handle(transaction, reply); !handled) return handled.error();
    return {};
  }
};

}  // namespace

SagaLane product_lane(const std::string& conninfo) {
  const std::shared_ptr<Database> store = make_postgres_saga_store({conninfo, {}});
  const auto orchestrator = std::make_shared<Orchestrator>();
  require(orchestrator->sagas.add(orchestrator->definition));
  return [=](std::int64_t number, int message) {
    require(store->transact(Deadline::after(std::chrono::minutes(1)),
                            [&](const SagaTransaction& transaction) {
                              return orchestrator->take(transaction, number, message);
                            }));
  };
}

}  // namespace postrider::bench
