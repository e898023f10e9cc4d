/* The dispatches of one job, between workers and keepers that hold no lease.
 *
 * A keeper may take any attempt for lost, also one that still runs, and acts on what it read some
 * time ago. A worker may die at any moment, and repeats a record whose answer it did not get.
 * Each d_step is one transaction.
 *
 * Known-bad variants:
 *   STATUS_ONLY    a record compares the status, and not the dispatch id
 *   DISPATCH_ONLY  a record compares the dispatch id, and not the status
 *   TAKE_UNLOCKED  a take does not lock the row that it has found pending
 */
#define WORKERS 2
#define KEEPERS 2
#define ATTEMPTS 3

mtype = { pending, dispatched, completed, failed };

mtype status = pending;
byte dispatch_id;
byte attempts;

bool ended[ATTEMPTS + 1]; /* by dispatch id */
bool G12_one_end = true;
bool G13_current_dispatch = true;

#if defined(STATUS_ONLY)
#define is_current (status == dispatched)
#elif defined(DISPATCH_ONLY)
#define is_current (dispatch_id == mine)
#else
#define is_current (status == dispatched && dispatch_id == mine)
#endif

inline record(done) {
  d_step {
    if
    :: is_current ->
       G13_current_dispatch = dispatch_id == mine;
       assert(G13_current_dispatch);
       G12_one_end = !ended[mine];
       assert(G12_one_end);
       ended[mine] = true;
       attempts++;
       status = (done -> completed : (attempts == ATTEMPTS -> failed : pending))
    :: else /* stale */
    fi
  }
}

inline dispatch() {
  G12_one_end = dispatch_id == attempts && status != completed && status != failed;
  assert(G12_one_end);
  status = dispatched;
  dispatch_id++;
  mine = dispatch_id
}

active [WORKERS] proctype worker() {
  byte mine;
  bool succeeded;
end:
  do
#ifdef TAKE_UNLOCKED
  :: status == pending; d_step { dispatch() };
#else
  :: d_step { status == pending; dispatch() };
#endif
     if
     :: succeeded = true
     :: succeeded = false
     fi;
     do
     :: record(succeeded)
     :: true -> break /* answered, or killed */
     od
  od
}

active [KEEPERS] proctype keeper() {
  byte mine;
end:
  do
  :: d_step { status == dispatched; mine = dispatch_id }; record(false)
  od
}

/* Whenever nobody can move any more, the job has ended. */
active proctype at_rest() {
  timeout -> assert(status == completed || status == failed)
}
