#pragma once

#include "broker/aws/aws_credentials.hpp"
#include "broker/common/credential_cache.hpp"

namespace postrider::aws {

using CredentialCache = broker::CredentialCache<Credentials>;

}  // namespace postrider::aws
