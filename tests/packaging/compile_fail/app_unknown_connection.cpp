// expect: specialize postrider::AppDriver, or capture your pool
#include <postrider/app.hpp>

class PooledConnection {};

void use(postrider::App& app, PooledConnection& own) {
#ifdef POSTRIDER_EXPECT_FAILURE
  app.job(postrider::JobType<>("mail"), [](PooledConnection&) {});
#else
  app.job(postrider::JobType<>("mail"), [&own] { static_cast<void>(own); });
#endif
}
