// expect: a step before the pivot needs undo
#include "packaging/compile_fail/saga_prelude.hpp"

#ifdef POSTRIDER_EXPECT_FAILURE
const auto definition = booking().then(sends()).build();
#else
const auto definition = booking().then(sends().nothing_to_undo()).build();
#endif
