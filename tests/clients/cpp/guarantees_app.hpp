#pragma once
/// \file
/// The application of tests/guarantees, whose README.md describes it.

namespace actor {

/// Runs until SIGTERM. On SIGUSR1 it writes its metrics to the file `metrics`.
void serve_guarantees();

}  // namespace actor
