// expect: this state has no rule for this event
#include <postrider/saga/process.hpp>

struct Knock {
  std::string door;
};
POSTRIDER_EVENT(Knock, "knock", door)
enum class Door { open, closed };
POSTRIDER_ENUM(Door, open, closed)

inline auto door() {
  return postrider::process<Knock, Door>("door", 1, &Knock::door)
      .event<Knock>(&Knock::door)
      .initially<Door::open>([](auto&...) {})
      .ignore<Door::open, Knock>();
}

#ifdef POSTRIDER_EXPECT_FAILURE
const auto definition = door().build();
#else
const auto definition = door().ignore<Door::closed, Knock>().build();
#endif
