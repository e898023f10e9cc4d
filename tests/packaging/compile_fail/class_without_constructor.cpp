// expect: Event needs a constructor that takes the listed members
#include <postrider/typed_event.hpp>

class Event {
 public:
#ifdef POSTRIDER_EXPECT_FAILURE
  explicit Event(int id) : id_(id), total_(0) {}
#else
  Event(int id, int total) : id_(id), total_(total) {}
#endif

 private:
  int id_;
  int total_;
  POSTRIDER_CLASS_EVENT(Event, "event", id_, total_)
};
