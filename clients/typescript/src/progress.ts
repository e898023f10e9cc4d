export interface Update {
  percent?: number;
  note?: string;
  /** A string of at most 64 KiB for the next attempt. */
  checkpoint?: string;
  /** Moves the deadline to this long from now. */
  extendMs?: number;
}

/**
 * The updates of an attempt that have to wait for the commit of its handler's transaction. A checkpoint waits, so
 * that it cannot outlive a rollback of the work that it describes. On SQLite every update of a job waits, because
 * the transaction holds the lock that Postrider needs to store it.
 */
export class HeldProgress {
  update: Update | undefined;

  constructor(private readonly holdsAll: boolean) {}

  /** Returns true if nothing is left to send. Otherwise the caller sends all but the checkpoint. */
  keep(update: Update): boolean {
    for (const [name, value] of Object.entries(update)) {
      if (value === undefined || !(this.holdsAll || name === "checkpoint")) continue;
      this.update = { ...this.update, [name]: value as unknown };
    }
    return this.holdsAll;
  }
}
