# What applications link. packaging/CMakeLists.txt reads this file.
set(kafka_requires "")
if(TARGET postrider_broker_aws)
  set(kafka_requires REQUIRES http aws)  # The installed package loads them in this order.
endif()
postrider_component(kafka
  DESCRIPTION "Postrider on Apache Kafka: destination and consumer"
  LIBRARIES publisher_kafka consumer_kafka broker_kafka
  ${kafka_requires})
