#pragma once
/// \file
/// Runs statements whose text is built at run time, because it names the application's tables.

#include <string>
#include <string_view>
#include <vector>

#include <postrider/saga/store.hpp>

namespace postrider::maintenance {

/// A connection caches what it has prepared by the name or the address of a statement. So each
/// distinct `text` is kept until the process ends, and must not contain values that vary.
///
/// Thread safety: any thread.
Result<SqlAnswer> run_built(SqlSession& session, std::string_view name, std::string text,
                            std::vector<SqlParameter> parameters = {},
                            std::vector<SqlType> columns = {});

}  // namespace postrider::maintenance
