#pragma once
/// \file
/// Lets the worker itself answer some jobs, on a thread that may wait for the database.

#include <functional>
#include <memory>
#include <string>

#include <postrider/worker.hpp>

#include "service/service.hpp"

namespace postrider::runtime {

using DivertedJob = std::function<JobOutcome()>;
/// Returns what runs instead of the handler, or nothing. It may change the task. Blocking: never.
using JobDiversion = std::function<DivertedJob(Task&)>;

/// Wraps `runner`, and returns the service that runs the diverted jobs.
[[nodiscard]] std::shared_ptr<service::Service> divert_jobs(JobRunnerFactory& runner,
                                                            const std::string& service_name,
                                                            JobDiversion divert);

}  // namespace postrider::runtime
