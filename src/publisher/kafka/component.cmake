# What applications link. packaging/CMakeLists.txt reads this file.
postrider_component(kafka
  DESCRIPTION "Postrider on Apache Kafka: destination and consumer"
  LIBRARIES publisher_kafka consumer_kafka broker_kafka)
