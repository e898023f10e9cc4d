#pragma once
/// \file
/// The optional parts of a sample: inbox, sagas, and the backlog of each partition.

#include "observe/sampler.hpp"
#include "store/sql/database.hpp"

namespace postrider::observe {

/// A part that cannot be counted stays empty: a relay's role need not have a right to the tables of
/// inbox and sagas. Blocking: until `deadline`; locks nothing.
void add_census(Database& tables, Sample& sample, Deadline deadline);

}  // namespace postrider::observe
