# What applications link. packaging/CMakeLists.txt reads this file.
postrider_component(amqp
  DESCRIPTION "Postrider on RabbitMQ: destination, consumer, and source of jobs for workers"
  LIBRARIES publisher_amqp consumer_amqp broker_amqp)
