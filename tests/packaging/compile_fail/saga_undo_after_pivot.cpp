// expect: only retriable steps may follow the pivot
#include "packaging/compile_fail/saga_prelude.hpp"

#ifdef POSTRIDER_EXPECT_FAILURE
const auto definition = booking().pivot(sends()).then(sends().undo(command)).build();
#else
const auto definition = booking().then(sends().undo(command)).pivot(sends()).build();
#endif
