/** The ways in which a turn ends before its function does. */

/** The saga's function gets a SagaSuspended in its place. */
export class Stop extends Error {}

/** The saga waits, and has stored what for. */
export class Suspended extends Stop {}

/** The saga is cancelled or already compensating, so it starts no new work. */
export class TurnBack extends Stop {}

/** The job ends by throwing `outcome`, and runs again. */
export class Interrupted extends Stop {
  constructor(readonly outcome: unknown) {
    super();
  }
}

/** `note` is stored, so it never quotes data. */
export class Stuck extends Stop {
  constructor(readonly reason: string, readonly step: string, readonly note: string, cause?: unknown) {
    super(note, cause === undefined ? undefined : { cause });
  }
}
