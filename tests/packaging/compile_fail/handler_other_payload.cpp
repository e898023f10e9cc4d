// expect: the handler takes another payload than its JobType has
#include <postrider/handlers.hpp>
#include <postrider/job_type.hpp>

struct Mail {};
POSTRIDER_STRUCT(Mail)
struct Invoice {};
POSTRIDER_STRUCT(Invoice)

void bind_mail(postrider::Handlers& handlers, const postrider::JobType<Mail>& job) {
#ifdef POSTRIDER_EXPECT_FAILURE
  handlers.bind(job, [](const Invoice&) {});
#else
  handlers.bind(job, [](const Mail&) {});
#endif
}
