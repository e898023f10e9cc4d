#pragma once
/// \file
/// `InboxOperations::find_traces` for every SQL database.

#include "store/sql/connection.hpp"
#include "values/inbox_lookup.hpp"

namespace postrider::store::inbox {

/// It needs one statement, unless the inbox knows many of the messages.
Result<InboxTraces> read_traces(Session& session, InboxLookup lookup);

}  // namespace postrider::store::inbox
