import type { Contract } from './contract.ts'
import type { Operations } from './frame/operation.ts'
import type { SessionContract } from './frame/types.ts'
import { listTopics } from './topics/list-topics.ts'

/** Everything that a user can do. `ConsoleApi` applies the login, read-only mode and validation to each entry. */
export const operations: Operations<Omit<Contract, keyof SessionContract>> = {
  'topics.list': listTopics,
}
