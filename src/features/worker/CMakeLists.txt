# `worker` and `attempt`.
postrider_feature(worker
  USES jobs relay sagas
  SOURCES
    attempt.cpp commands.hpp commands.cpp many_stores.hpp many_stores.cpp worker.cpp worker_list.cpp)
