# Amazon SQS and SNS as destinations.
if(NOT TARGET postrider_broker_aws)
  return()
endif()

postrider_library(publisher_aws
  SOURCES
    aws_batch.hpp aws_batch.cpp
    aws_entry.hpp aws_entry.cpp
    aws_publisher.cpp
  DEPENDS base values broker_aws broker_common publisher_common
  PRIVATE_DEPENDS postrider_dep_fmt)
