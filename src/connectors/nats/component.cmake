# What applications link. packaging/CMakeLists.txt reads this file.
postrider_component(nats
  DESCRIPTION "Postrider on NATS JetStream"
  LIBRARIES publisher_nats consumer_nats broker_nats)
