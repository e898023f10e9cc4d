#pragma once

#include "connectors/aws/aws_credentials.hpp"
#include "connectors/common/credential_cache.hpp"

namespace postrider::aws {

using CredentialCache = broker::CredentialCache<Credentials>;

}  // namespace postrider::aws
