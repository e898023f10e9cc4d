#pragma once
/// \file
/// The JSON columns of sagas. Member names are a storage format, and those of the graph are part
/// of every fingerprint: renaming or adding one parks all running instances. Only an optional
/// member at the top level can be added, because it is left out while it is empty.

#include <string>
#include <string_view>

#include <postrider/saga/definition.hpp>
#include <postrider/saga/instance.hpp>

namespace postrider {

[[nodiscard]] Result<std::string> encode_progress(const SagaProgress& progress);
[[nodiscard]] Result<SagaProgress> decode_progress(std::string_view json);
[[nodiscard]] Result<SagaGraph> decode_graph(std::string_view json);

}  // namespace postrider
