# What applications link. packaging/CMakeLists.txt reads this file.
postrider_component(aws
  DESCRIPTION "Postrider on Amazon SQS and SNS: destination and consumer"
  LIBRARIES publisher_aws consumer_aws broker_aws
  REQUIRES http)
