// expect: a saga has at most one pivot
#include "packaging/compile_fail/saga_prelude.hpp"

#ifdef POSTRIDER_EXPECT_FAILURE
const auto definition = booking().pivot(sends()).pivot(sends()).build();
#else
const auto definition = booking().pivot(sends()).retriable(sends()).build();
#endif
