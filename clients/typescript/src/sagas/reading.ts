/** Lists sagas, and waits for the result of one. */

import { PostriderError } from "../errors.js";
import { checkOptions, integerIn } from "../options.js";
import type { Steps } from "../steps.js";
import type { Journal } from "./journal.js";
import { type AnySaga, infoOf, nameOf, SAGA_STATES, type SagaInfo, type SagaState } from "./values.js";

export interface SagaFilter {
  saga?: AnySaga;
  state?: SagaState;
  stuck?: boolean;
  /** At most 1000. The default is 100. */
  limit?: number;
  /** The `next` of the previous page. */
  after?: string;
}

export interface SagaPage {
  /** They have no `result`; `getSaga` reads that. */
  sagas: SagaInfo[];
  /** It is undefined on the last page. */
  next: string | undefined;
}

/** The saga that `waitForSaga` has waited for was compensated, cancelled or abandoned. */
export class SagaFailed extends PostriderError {
  constructor(readonly saga: SagaInfo) {
    super(`The saga ${saga.name} ${saga.id} is ${saga.state}, with the code ${saga.failureCode}.`);
  }
}

/** The database does not have the saga. Its start was never committed, or it has been purged. */
export class SagaNotFound extends PostriderError {}

export function* listSagas(journal: Journal, filter: SagaFilter): Steps<SagaPage> {
  checkOptions(filter, ["saga", "state", "stuck", "limit", "after"]);
  const { saga, state, stuck, after } = filter;
  if (state !== undefined && !SAGA_STATES.includes(state)) throw new RangeError("state is not the state of a saga.");
  const limit = integerIn("limit", filter.limit ?? 100, 1, 1000);
  const start = `(SELECT started_at FROM ${journal.sql.tables}saga_instances WHERE id = ?)`;
  const [conditions, values] = [["fingerprint = 'code'"], [] as string[]];
  const add = (condition: string, ...given: string[]) => [conditions.push(condition), values.push(...given)];
  if (saga !== undefined) add("saga = ?", nameOf(saga));
  if (state) add("state = ?", state);
  if (stuck) add("stuck_reason <> ''");
  if (after) add(`started_at <= ${start} AND (started_at < ${start} OR id < ?)`, after, after, after);
  const found = yield* journal.select(
    `${conditions.join(" AND ")} ORDER BY started_at DESC, id DESC LIMIT ${limit + 1}`, values);
  if (after && found.length === 0 && !(yield* journal.instance(after))) {
    throw new SagaNotFound("after is not the next of a page, or its saga has been purged. Begin at the first page.");
  }
  const sagas = found.slice(0, limit).map((instance) => infoOf(instance));
  return { sagas, next: found.length > limit ? sagas.at(-1)?.id : undefined };
}
