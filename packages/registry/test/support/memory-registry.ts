import { createTaskFunction } from '../../src/checks/run-task.ts'
import type { CheckingView, Decision, Policy } from '../../src/decide/decision.ts'
import { decideDeleteSubject } from '../../src/decide/deletions.ts'
import { readSchemaRequest } from '../../src/decide/proposal.ts'
import { decideRegister, lookUp } from '../../src/decide/registration.ts'
import { parseSchema } from '../../src/formats/index.ts'
import { RegistryError } from '../../src/registry-error.ts'
import { type JsonFields, schemaKey, type SchemasRecord } from '../../src/state/records.ts'
import { RegistryState } from '../../src/state/registry-state.ts'

export const runTask: ReturnType<typeof createTaskFunction> = createTaskFunction(parseSchema)

const toBytes = ({ key, value }: SchemasRecord) => ({
  key: Buffer.from(key),
  value: value === null ? null : Buffer.from(value),
})

/** A registry over a topic in memory. */
export class Registry implements CheckingView {
  state: RegistryState = new RegistryState()
  records: SchemasRecord[] = []
  readonly problems: string[] = []
  readonly policy: Policy
  readonly run: CheckingView['run'] = (tasks) => tasks.map(runTask)

  constructor(policy: Partial<Policy> = {}) {
    this.policy = {
      compatibilityLevel: 'BACKWARD',
      isModeMutable: true,
      schemaBytesMax: 100_000,
      importsDeletedIds: false,
      ...policy,
    }
  }

  append(...records: readonly SchemasRecord[]): void {
    for (const record of records) {
      const { key, value } = toBytes(record)
      this.records.push(record)
      const problem = this.state.replay(key, value, this.records.length - 1)
      if (problem !== undefined) this.problems.push(problem)
    }
  }

  apply<Response>({ records, response }: Decision<Response>): Response {
    this.append(...records)
    return response
  }

  /** Keeps the last record of each key, drops tombstones, and replays the rest. */
  compactAndRestart(): void {
    const keyOf = ({ key }: SchemasRecord): string => Buffer.from(key).toString('hex')
    const last = new Map(this.records.map((record) => [keyOf(record), record]))
    const kept = this.records.filter((it) => last.get(keyOf(it)) === it && it.value !== null)
    this.state = new RegistryState()
    this.records = []
    this.append(...kept)
  }

  register(subject: string, schema: string, more: JsonFields = {}): JsonFields {
    return this.apply(decideRegister(this, readSchemaRequest(subject, { schema, ...more }, false)))
  }

  lookUp(subject: string, body: JsonFields, normalizes: boolean = false): number {
    return lookUp(this, readSchemaRequest(subject, body, normalizes), false).id
  }

  erase(subject: string): void {
    this.apply(decideDeleteSubject(this, subject, false))
    this.apply(decideDeleteSubject(this, subject, true))
  }

  textOf(id: number): string | undefined {
    return this.state.spaces.get('.')!.get(id)?.content.fields.schema
  }
}

export function failureOf(act: () => unknown): string {
  try {
    act()
    return 'no error'
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    return `${error.kind}: ${error.message}`
  }
}

export const record = (name: string, ...fields: readonly object[]): string =>
  JSON.stringify({ type: 'record', name, fields })

/** A SCHEMA record as another registry writes it. */
export function foreign(
  subject: string,
  version: number,
  id: number,
  schema: string,
  more: object = {},
): SchemasRecord {
  const value = JSON.stringify({ subject, version, id, schema, deleted: false, ...more })
  return { key: schemaKey(subject, version), value }
}
