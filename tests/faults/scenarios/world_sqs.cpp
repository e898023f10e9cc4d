#include "faults/scenarios/aws_destination.hpp"

namespace postrider::scenarios {

DestinationKind destination_kind() {
  return AwsDestination::kind("sqs");
}

}  // namespace postrider::scenarios
