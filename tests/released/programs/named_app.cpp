// An application that was written for 0.5.0, and never changes. It has a name, and a saga that is a
// function. `app PARCEL` packs a parcel, `app PARCEL yes|no` answers its saga, and `app` alone
// works until SIGTERM.
#include <csignal>
#include <fstream>
#include <string>
#include <thread>

#include <postrider/app.hpp>

struct Packed {
  std::string parcel;
};
POSTRIDER_EVENT(Packed, "parcel.packed", parcel)

namespace {

auto noting(const std::string& effect) {
  return [effect](const postrider::Transaction&, const Packed& packed) {
    std::ofstream("effects", std::ios::app) << packed.parcel + ' ' + effect + '\n';
  };
}

}  // namespace

int main(int argc, char** argv) {
  sigset_t stop{};
  sigaddset(&stop, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &stop, nullptr);

  const postrider::SagaType<Packed> dispatch{"dispatch"};
  postrider::App app(postrider::load_config(), "depot");
  app.message(noting("counted"));
  app.saga(dispatch, [](postrider::SagaRun<>& saga, const Packed& packed) {
    saga.transaction("load", packed, noting("loaded"), noting("unloaded"));
    if (!saga.wait<bool>("cleared")) throw postrider::Refused{"not_cleared"};
    saga.transaction("send", packed, noting("sent"));
  });

  if (argc > 1) {
    const Packed packed{argv[1]};
    app.transact([&](const postrider::Transaction& tx) {
      if (argc > 2) {
        postrider::signal_saga(tx, dispatch, packed.parcel, "cleared",
                               std::string(argv[2]) == "yes");
      } else {
        postrider::add(tx, packed, {.aggregate = {"parcel", packed.parcel}});
        postrider::start_saga(tx, dispatch, packed.parcel, packed);
      }
    });
    return 0;
  }
  const std::jthread background([&](const std::stop_token& token) { app.run(token); });
  int number = 0;
  sigwait(&stop, &number);
}
