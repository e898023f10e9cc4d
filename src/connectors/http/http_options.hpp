#pragma once
#include <string>
#include <vector>

#include "connectors/http/http_transfer.hpp"

namespace postrider::http {

/// Errors: `config_invalid` when the options are not valid.
[[nodiscard]] Result<RequestSettings> settings_of(HttpOptions options);

/// What `submit` returns for as long as the options are wrong.
[[nodiscard]] Error options_error(const std::vector<std::string>& faults);

/// For an endpoint that only the operator chooses, and that may therefore have any address. Of
/// `options`, only those of connections and TLS apply.
[[nodiscard]] RequestSettings trusted_endpoint_settings(HttpOptions options, std::string authority);

}  // namespace postrider::http
