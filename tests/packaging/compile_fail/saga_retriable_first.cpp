// expect: a retriable step needs a pivot before it
#include "packaging/compile_fail/saga_prelude.hpp"

#ifdef POSTRIDER_EXPECT_FAILURE
const auto definition = booking().retriable(sends()).build();
#else
const auto definition = booking().pivot(sends()).build();
#endif
