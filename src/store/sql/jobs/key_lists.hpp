#pragma once
/// \file
/// Asks MySQL and MariaDB for the open jobs of many serial keys in one statement.
///
/// They have no cheap way to limit the rows of each key. So one limit covers the whole list, and a
/// key with a backlog can use it up. The keys that it cuts off have to be asked one by one.

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "base/try.hpp"
#include "store/sql/jobs/fetch_session.hpp"

namespace postrider::store::jobs {

template <class Row>
struct ListedKeys {
  std::map<std::string, std::vector<Row>> jobs;  ///< all open ones of each key, in order
  std::vector<std::string> cut_off;
};

/// `read` makes a value of a row of `fetch_open_jobs`. On other databases, and for a single key,
/// nothing is read and every key is cut off.
template <class Row, class Read>
Result<ListedKeys<Row>> list_open_jobs(FetchSession& session, const std::string& queue,
                                       const std::vector<std::string>& keys, Timestamp now,
                                       const Read& read) {
  constexpr std::size_t jobs_per_key = 4;
  constexpr int key_column = 3;
  const auto dialect = session.dialect();
  if (keys.size() < 2 || dialect == Dialect::sqlite || dialect == Dialect::postgres)
    return ListedKeys<Row>{{}, keys};

  const auto limit = jobs_per_key * keys.size();
  auto rows = session.named("fetch_open_jobs");
  rows.bind(":queue", queue).bind_list(":keys", keys).bind(":limit", as_limit(limit));
  rows.bind(":now", now);
  ListedKeys<Row> listed;
  std::string last_key;
  std::size_t count = 0;
  for (; rows.next(); ++count) {
    last_key = rows.text(key_column);
    listed.jobs[last_key].push_back(read(rows));
  }
  POSTRIDER_TRY(rows.result());
  if (count < limit) return listed;
  listed.jobs.erase(last_key);
  for (const auto& key : keys) {
    if (!listed.jobs.contains(key)) listed.cut_off.push_back(key);
  }
  return listed;
}

}  // namespace postrider::store::jobs
