# A consumer of Amazon SQS.
if(NOT TARGET postrider_broker_aws)
  return()
endif()

postrider_library(consumer_aws
  OPTIMIZE -Og
  SOURCES sqs_consumer.cpp
  DEPENDS base values broker_aws broker_common consumer_pull
  PRIVATE_DEPENDS postrider_dep_fmt)
