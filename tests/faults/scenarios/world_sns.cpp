#include "faults/scenarios/aws_destination.hpp"

namespace postrider::scenarios {

DestinationKind destination_kind() {
  return AwsDestination::kind("sns");
}

}  // namespace postrider::scenarios
