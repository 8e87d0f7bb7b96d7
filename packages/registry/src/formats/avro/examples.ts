/** Writes values that a writer's schema allows and a reader fails on, in the JSON that `samsa consume` prints. */
import {
  type AvroType,
  branchNameOf,
  type FixedType,
  namesBranches,
  type PrimitiveType,
  printedScaleOf,
  type RecordType,
  type UnionType,
} from '@samsa/serde/avro-schema'
import { SCHEMA_DEPTH_MAX, type StepBudget } from '../parsed-schema.ts'
import type { Cause, Difference, Step } from './compare.ts'

const EXAMPLE_LENGTH_MAX = 65_536
/** The examples of one comparison have a limit of their own, so that they leave most of a request's steps to others. */
const STEPS_MAX = 200_000

const SCALARS = {
  null: 'null',
  boolean: 'true',
  int: '1',
  long: '1',
  float: '1.5',
  double: '1.5',
  string: '"a"',
  array: '[]',
  map: '{}',
} as const

/** Each method returns undefined if a limit is reached, or if a type has no value, like a record that contains itself. */
export class ExampleWriter {
  readonly #budget: StepBudget
  readonly #samples = new Map<AvroType, string>()
  readonly #open = new Set<AvroType>()
  #steps = 0

  constructor(budget: StepBudget) {
    this.#budget = budget
  }

  write({ route, cause }: Difference): string | undefined {
    return this.#wrapRoute(route, this.#writeCause(cause))
  }

  /** Writes a whole value that has `given` at the end of a route, or else a value of `type` that is not null. */
  writeAt(route: readonly Step[], type: AvroType, given: string | undefined): string | undefined {
    if (type.kind !== 'union') return this.#wrapRoute(route, given ?? this.#sample(type))
    const branch = type.branches.find(({ kind }) => kind !== 'null')
    return (
      branch && this.writeAt([...route, { kind: 'branch', writer: type, branch }], branch, given)
    )
  }

  #wrapRoute(route: readonly Step[], inner: string | undefined): string | undefined {
    let text = inner
    for (const step of route.toReversed()) text &&= this.#limit(this.#wrap(step, text))
    return text
  }

  #writeCause(cause: Cause): string | undefined {
    // Which field such a reader takes depends on the Avro library, so no value is sure to fail.
    if (cause.kind === 'alias') return undefined
    if (cause.kind === 'symbols') return JSON.stringify(cause.missing[0])
    // Every long fails, but one that no int can hold also shows why.
    return cause.writer.kind === 'long' ? '5000000000' : this.#sample(cause.writer)
  }

  #wrap(step: Step, text: string): string | undefined {
    if (step.kind === 'branch') return wrapBranch(step.writer, step.branch, text)
    if (step.kind === 'field') return this.#writeRecord(step.writer, step.field.name, text)
    return step.writer.kind === 'array' ? `[${text}]` : `{"key":${text}}`
  }

  #limit(text: string | undefined): string | undefined {
    if (text === undefined || text.length > EXAMPLE_LENGTH_MAX) return undefined
    return this.#spend(1 + (text.length >> 6)) ? text : undefined
  }

  #spend(steps: number): boolean {
    if (this.#steps > STEPS_MAX) return false
    this.#steps += steps
    this.#budget.spend(steps)
    return true
  }

  #sample(type: AvroType): string | undefined {
    if (!this.#spend(1) || this.#open.has(type) || this.#open.size > SCHEMA_DEPTH_MAX)
      return undefined
    let text = this.#samples.get(type)
    if (text !== undefined) return this.#limit(text)
    this.#open.add(type)
    text = this.#limit(this.#createSample(type))
    this.#open.delete(type)
    if (text !== undefined) this.#samples.set(type, text)
    return text
  }

  #createSample(type: AvroType): string | undefined {
    if (type.kind === 'record') return this.#writeRecord(type)
    if (type.kind === 'union') return this.#sampleUnion(type)
    if (type.kind === 'fixed') return sampleBytes(type, type.size)
    if (type.kind === 'bytes') return sampleBytes(type, 1)
    if (type.kind !== 'enum') return SCALARS[type.kind]
    const [first] = type.symbols
    return first === undefined ? undefined : JSON.stringify(first)
  }

  #sampleUnion(union: UnionType): string | undefined {
    this.#spend(union.branches.length)
    if (union.branches.some(({ kind }) => kind === 'null')) return 'null'
    for (const branch of union.branches) {
      const text = this.#sample(branch)
      if (text !== undefined) return wrapBranch(union, branch, text)
    }
    return undefined
  }

  #writeRecord(record: RecordType, givenName?: string, givenText?: string): string | undefined {
    let members = ''
    for (const { name, type } of record.fields.values()) {
      const text = name === givenName ? givenText : this.#sample(type)
      if (text === undefined || members.length > EXAMPLE_LENGTH_MAX) return undefined
      members += `${members === '' ? '' : ','}"${name}":${text}`
    }
    return `{${members}}`
  }
}

function wrapBranch(union: UnionType, branch: AvroType, text: string): string {
  if (branch.kind === 'null' || !namesBranches(union)) return text
  return `{${JSON.stringify(branchNameOf(branch))}:${text}}`
}

function sampleBytes(type: PrimitiveType | FixedType, size: number): string | undefined {
  const scale = printedScaleOf(type)
  if (scale !== undefined) return scale === 0 ? '0' : `0.${'0'.repeat(scale)}`
  return size > EXAMPLE_LENGTH_MAX ? undefined : `"${'a'.repeat(size)}"`
}
