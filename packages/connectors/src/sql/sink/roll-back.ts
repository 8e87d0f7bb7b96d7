import type { Session } from '../database/session.ts'

/** A rollback could not undo what a trigger wrote to a non-transactional table, so a retry would write there again. */
export class PartialRollbackError extends Error {
  constructor(cause: Error) {
    super(
      `A write failed, and the database could not undo what its triggers wrote to tables without transactions, such as MyISAM tables. Remove those rows, convert those tables with ALTER TABLE … ENGINE=InnoDB, and restart the task. The failure: ${cause.message}`,
      { cause },
    )
  }
}

/** Undoes a write that failed with `cause`, or throws `PartialRollbackError`. */
export async function rollBack(session: Session, cause: Error, sql = 'ROLLBACK'): Promise<void> {
  // A partial rollback is also checked for before ROLLBACK, because after a deadlock MySQL has already rolled back.
  const wasPartial = await session.wasRollbackPartial?.()
  await session.run(sql)
  if (wasPartial || (await session.wasRollbackPartial?.())) throw new PartialRollbackError(cause)
}
