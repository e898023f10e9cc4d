#pragma once
/// \file
/// Checks that involve several keys. They run after all values have been read, and append to the
/// problems and findings of `loaded`.

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "config/load.hpp"

namespace postrider::config {

/// Returns where a key outside of routes and schedules was set. For a key that was not set, it
/// returns the file, or else the section.
[[nodiscard]] std::string origin_of(const LoadRequest& request, const Loaded& loaded,
                                    const char* section, const char* name);

/// Does nothing if there is a problem already, because it would report the same one again.
void check_relay(const LoadRequest& request, Loaded& loaded);
/// Checks that the inbox's receipts are kept for as long as duplicates can arrive.
void check_horizon(const LoadRequest& request, Loaded& loaded);
/// Does nothing if there is a problem already, like `check_relay`.
void check_worker(const LoadRequest& request, Loaded& loaded);
/// Returns what is wrong with the former and the retired names of a process, or an empty text.
[[nodiscard]] std::string fault_of_names(const std::vector<Route>& routes,
                                         const std::vector<std::string>& retired);
/// `origins` maps the index of each route whose keys are valid to the place where it is defined.
void check_routes(const LoadRequest& request, const std::map<std::size_t, std::string>& origins,
                  Loaded& loaded);

}  // namespace postrider::config
