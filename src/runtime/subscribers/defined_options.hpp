#pragma once
/// \file
/// Gives a job that was created by its name, by SQL or by a route the options of its handler's
/// definition. An option that has its default value counts as not given.

#include <map>
#include <memory>
#include <string>

#include <postrider/job_operations.hpp>
#include <postrider/job_store.hpp>

namespace postrider::runtime {

/// The options of each definition, by the job's name.
using JobDefinitions = std::map<std::string, EnqueueRequest, std::less<>>;

/// Returns a store that changes the row of such a job before it hands the job over, so that whoever
/// records a lost attempt follows the definition too.
/// Ownership: borrows `definitions`, which must not change once jobs are fetched.
[[nodiscard]] std::unique_ptr<JobStore> with_defined_options(std::unique_ptr<JobStore> store,
                                                             const JobDefinitions& definitions);

}  // namespace postrider::runtime
