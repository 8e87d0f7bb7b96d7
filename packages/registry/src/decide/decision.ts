import type { RunTasks } from '../checks/schema-task.ts'
import type { SchemasRecord } from '../state/records.ts'
import type { RegistryState } from '../state/registry-state.ts'

/** The registry's settings that decisions depend on. */
export interface Policy {
  /** The compatibility level of subjects without a stored one. */
  readonly compatibilityLevel: string
  readonly isModeMutable: boolean
  readonly schemaBytesMax: number
  /** Whether an import may give the ID of a permanently deleted schema to another one. */
  readonly importsDeletedIds: boolean
}

export interface View {
  readonly state: RegistryState
  readonly policy: Policy
}

/** A view for decisions that parse or compare schemas. */
export interface CheckingView extends View {
  readonly run: RunTasks
}

/** The records to write, in one transaction, and the response once they are committed. */
export interface Decision<Response = unknown> {
  readonly records: readonly SchemasRecord[]
  readonly response: Response
}
