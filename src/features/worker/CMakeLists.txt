# `worker` and `attempt`.
postrider_feature(worker
  USES jobs relay sagas
  SOURCES attempt.cpp commands.hpp commands.cpp worker.cpp worker_list.cpp)
