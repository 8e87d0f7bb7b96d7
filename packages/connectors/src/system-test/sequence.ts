import { writeSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import type {
  Field,
  PrimitiveSchema,
  SourceContext,
  SourceOffset,
  TaskPlan,
} from '@samsa/connect/api'

const BATCH_RECORDS_MAX = 100

export const sequenceKeys = {
  id: { type: 'int', default: 0, about: "The task's number, which the connector sets." },
  topic: { type: 'string', about: 'The topic to write to.' },
  throughput: { type: 'long', default: -1, about: 'Records per second and task; -1 is unlimited.' },
} as const

export const required = (type: PrimitiveSchema['type']): PrimitiveSchema => ({
  type,
  isOptional: false,
})

export function fieldsOf(types: Readonly<Record<string, PrimitiveSchema['type']>>): Field[] {
  return Object.entries(types).map(([name, type]) => ({ name, schema: required(type) }))
}

export function planNumberedTasks(_context: unknown, tasksMax: number): TaskPlan {
  return Array.from({ length: tasksMax }, (_, id) => ({ id: String(id) }))
}

/** Prints JSON lines synchronously, because Kafka's system tests read them after they have killed the worker. */
export function printLines(lines: readonly object[]): void {
  let bytes = Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
  while (bytes.length > 0) {
    try {
      bytes = bytes.subarray(writeSync(1, bytes))
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error
    }
  }
}

export interface Run {
  readonly seqnos: readonly number[]
  /** How many sequence numbers the task has produced since it started, not counting those in this batch. */
  readonly before: number
  readonly offsets: readonly SourceOffset[]
}

/** Yields up to `countMax` sequence numbers after the stored source offset, at the configured rate, and then idles. */
export async function* countUp(
  context: SourceContext<{ readonly id: number; readonly throughput: number }>,
  countMax: number,
): AsyncGenerator<Run> {
  const { id, throughput } = context.config
  const partition = { id }
  const first = Number((await context.offsetOf(partition))?.['seqno'] ?? -1) + 1
  const startMs = performance.now()
  for (let before = 0; ;) {
    const due =
      throughput < 0 ? Infinity : Math.ceil(((performance.now() - startMs) * throughput) / 1000)
    const length = Math.min(due - before, countMax - before, BATCH_RECORDS_MAX)
    if (length <= 0) {
      await setTimeout(10, undefined, { signal: context.signal })
      continue
    }
    const start = first + before
    const seqnos = Array.from({ length }, (_, index) => start + index)
    yield { seqnos, before, offsets: [{ partition, offset: { seqno: seqnos.at(-1)! } }] }
    before += length
  }
}
