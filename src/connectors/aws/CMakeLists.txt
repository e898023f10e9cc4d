# What the publisher and the consumer of Amazon SQS and SNS share.
if(NOT TARGET postrider_publisher_http)
  return()
endif()

postrider_library(broker_aws
  SOURCES
    aws_address.hpp aws_address.cpp
    aws_client.hpp aws_client.cpp
    aws_credential_cache.hpp
    aws_credential_sources.hpp aws_credential_sources.cpp
    aws_credentials.hpp aws_credentials.cpp
    aws_errors.hpp aws_errors.cpp
    aws_message.hpp aws_message.cpp
    aws_partition.hpp aws_partition.cpp
    aws_presign.hpp aws_presign.cpp
    aws_profile.hpp aws_profile.cpp
    aws_wire.hpp aws_wire.cpp
  DEPENDS base values broker_common publisher_http postrider_dep_json
  PRIVATE_DEPENDS postrider_dep_fmt Threads::Threads)

# Amazon SQS and SNS as destinations.
postrider_library(publisher_aws
  SOURCES
    aws_batch.hpp aws_batch.cpp
    aws_entry.hpp aws_entry.cpp
    aws_publisher.cpp
  DEPENDS base values broker_aws broker_common publisher_common
  PRIVATE_DEPENDS postrider_dep_fmt)

# A consumer of Amazon SQS.
postrider_library(consumer_aws
  OPTIMIZE -Og
  SOURCES sqs_consumer.cpp
  DEPENDS base values broker_aws broker_common consumer_pull
  PRIVATE_DEPENDS postrider_dep_fmt)
