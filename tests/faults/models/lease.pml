/* Leases, fencing and head of line, for one aggregate on one ordered route.
 *
 * A lease may be taken over at any moment, as if every clock were wrong, and its old owner goes on
 * without knowing. A message may be lost, or arrive any time later and any number of times.
 * Each atomic block on the tables is one transaction.
 *
 * Known-bad variants:
 *   NO_FENCE          a settle does not compare its token
 *   FENCE_UNLOCKED    it compares the token without locking the partition's row, as a subquery does
 *   SKIP_DEAD_LETTER  a dead letter does not halt its aggregate
 *   UNKNOWN_COMPLETES an unanswered message counts as delivered
 */
#define RELAYS 2
#define EVENTS 3
#define ATTEMPTS 2
#define TAKEOVERS 4

mtype = { pending, completed, failed };

byte token;
mtype status[EVENTS] = pending;
byte attempts[EVENTS];
bool sent[EVENTS];
bool arrived[EVENTS];

bool G2_no_loss = true;
bool G4_order = true;
bool G7_final = true;

#ifdef SKIP_DEAD_LETTER
#define passed(event) (status[event] != pending)
#else
#define passed(event) (status[event] == completed)
#endif

#if defined(NO_FENCE) || defined(FENCE_UNLOCKED)
#define may_write true
#else
#define may_write (token == held)
#endif

inline settle() {
  G7_final = status[head] == pending;
  if
  :: confirmed -> status[head] = completed; G2_no_loss = arrived[head]
  :: else ->
     attempts[head] = used + 1;
     status[head] = (attempts[head] == ATTEMPTS -> failed : pending)
  fi;
  assert(G7_final);
  assert(G2_no_loss)
}

active [EVENTS] proctype network() {
  byte later;
end:
  atomic {
    sent[_pid];
    arrived[_pid] = true;
    for (later : _pid + 1 .. EVENTS - 1) { G4_order = G4_order && !arrived[later] }
    assert(G4_order)
  }
}

active [RELAYS] proctype relay() {
  byte held, head, used;
  bool confirmed;
end_standing_by:
  atomic { token < TAKEOVERS; token++; held = token };
claim:
  atomic {
    head = 0;
    do
    :: head < EVENTS && passed(head) -> head++
    :: else -> break
    od;
    if
    :: head < EVENTS && status[head] == pending -> used = attempts[head]
    :: else -> goto end_standing_by
    fi
  };
  sent[head] = true;
  if
  :: arrived[head] -> confirmed = true
  :: confirmed = false
#ifdef UNKNOWN_COMPLETES
  :: confirmed = true
#endif
  :: true -> goto end_standing_by /* killed */
  fi;
#ifdef FENCE_UNLOCKED
  if
  :: token == held
  :: else -> goto end_standing_by
  fi;
#endif
  if
  :: atomic { may_write; settle() }; goto claim
  :: !may_write -> goto end_standing_by
  fi
}
