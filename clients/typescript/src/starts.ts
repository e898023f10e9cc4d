/** The frames `started` and `waiting`. An attempt that ends before the next write needs neither. */

const REPORT_MS = 20;

export class Starts {
  private readonly started = new Set<number>();
  private readonly waiting = new Set<number>();
  private readonly reportedAsWaiting = new Set<number>();
  private isTimerSet = false;

  constructor(private readonly send: (frame: object) => void, private readonly flush: () => void) {}

  start(id: number): void {
    this.note(this.started, id);
  }

  wait(id: number): void {
    this.started.delete(id);
    this.note(this.waiting, id);
  }

  resume(id: number): void {
    this.waiting.delete(id);
    this.start(id);
    // Postrider charges no crash to a waiting attempt, so it must know before the job's code runs.
    if (this.reportedAsWaiting.delete(id)) this.flush();
  }

  end(id: number): void {
    this.started.delete(id);
    this.waiting.delete(id);
    this.reportedAsWaiting.delete(id);
  }

  /** Precedes each write. */
  reportStarted(): void {
    this.report("started", this.started);
  }

  private note(ids: Set<number>, id: number): void {
    ids.add(id);
    if (this.isTimerSet) return;
    this.isTimerSet = true;
    setTimeout(() => {
      this.isTimerSet = false;
      for (const each of this.waiting) this.reportedAsWaiting.add(each);
      this.report("waiting", this.waiting);
      this.flush();
    }, REPORT_MS);
  }

  private report(type: string, ids: Set<number>): void {
    if (ids.size === 0) return;
    this.send({ type, ids: [...ids] });
    ids.clear();
  }
}
