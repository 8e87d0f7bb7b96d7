/** The append planner as a function: the log's state, the queue and its limits go in, and results come out. */
import { NO_OFFSET } from '@samsa/base'
import { BatchBuffer, ErrorCode } from '@samsa/protocol'
import { expect, test, vi } from 'vitest'
import { Append as LogAppend, type AppendOrigin, type AppendOwner } from '../src/append.ts'
import { applyPlan } from '../src/append/apply-plan.ts'
import { planAppend } from '../src/append/plan-append.ts'
import { findProducerLimits, type ProducerLimits } from '../src/append/producer-limits.ts'
import { batchOf, sequenced } from './support/batches.ts'
import { learn, planState } from './support/plan-state.ts'
import { markerOf } from './support/transactions.ts'

const LOG_END_OFFSET = 40
const OUT_OF_ORDER = 'OUT_OF_ORDER_SEQUENCE_NUMBER'
const EVICTED = { isRefusedAfterEviction: true }

type Append = readonly [AppendOrigin, Uint8Array]
/** A base offset, an error, or no result. */
type Result = number | `duplicate of ${number}` | keyof typeof ErrorCode | 'next write'

interface PlanCase {
  readonly written?: readonly Uint8Array[]
  readonly mayLackMarker?: boolean
  readonly queued: readonly Append[]
  readonly limits?: ProducerLimits
  readonly results: readonly Result[]
}

const client = (...batch: Parameters<typeof sequenced>): Append => ['client', sequenced(...batch)]
const marker = (outcome: 'commit' | 'abort'): Append => ['coordinator', markerOf(7, outcome)]
const IN_TRANSACTION = { isTransactional: true }

const CASES: Record<string, PlanCase> = {
  'a new producer may start at its limit': {
    queued: [client(3)],
    limits: [{ firstSequenceMax: 3 }],
    results: [40],
  },
  'a new producer may not start above its limit': {
    queued: [client(4)],
    limits: [{ firstSequenceMax: 3 }],
    results: [OUT_OF_ORDER],
  },
  'a limit applies only to its own row': {
    queued: [client(4, 1, { producerId: 8 }), client(4), client(4, 1, { producerId: 9 })],
    limits: [undefined, { firstSequenceMax: 0 }],
    results: [40, OUT_OF_ORDER, 41],
  },
  'a limit does not apply to a known producer': {
    written: [sequenced(0)],
    queued: [client(1)],
    limits: [{ firstSequenceMax: 0 }],
    results: [40],
  },
  'a limit does not apply after the retry in the same write': {
    queued: [client(2), client(0, 2), client(2)],
    limits: [{ firstSequenceMax: 0 }, { firstSequenceMax: 0 }, { firstSequenceMax: 0 }],
    results: [OUT_OF_ORDER, 40, 42],
  },
  'a possible retry of an evicted producer is rejected': {
    queued: [client(0), ['client', batchOf()]],
    limits: [EVICTED],
    results: ['NOT_ENOUGH_REPLICAS', 40],
  },
  'a duplicate gets the offset of its original': {
    written: [sequenced(0, 2, { baseOffset: 30 })],
    queued: [client(0, 2), client(2)],
    results: ['duplicate of 30', 40],
  },
  'a duplicate of a batch in the same write waits': {
    queued: [client(0), client(0), client(1)],
    results: [40, 'next write', 'next write'],
  },
  'a new epoch after a batch in the same write waits': {
    queued: [client(0), client(1, 1, { producerEpoch: 1 })],
    results: [40, 'next write'],
  },
  'a transaction that begins after a batch in the same write waits': {
    queued: [client(0), client(1, 1, IN_TRANSACTION)],
    results: [40, 'next write'],
  },
  'a marker after a batch in the same write waits': {
    queued: [client(0, 1, IN_TRANSACTION), marker('commit')],
    results: [40, 'next write'],
  },
  'a batch after a marker in the same write waits': {
    queued: [marker('commit'), client(0, 1, IN_TRANSACTION)],
    results: [40, 'next write'],
  },
  "replicated batches and clients' batches are not written together": {
    queued: [client(0), ['replication', batchOf({ baseOffset: 41 })]],
    results: [40, 'next write'],
  },
  'a transaction that may lack its marker can only be aborted': {
    mayLackMarker: true,
    queued: [client(0, 1, IN_TRANSACTION), marker('commit'), marker('abort')],
    results: ['KAFKA_STORAGE_ERROR', 'KAFKA_STORAGE_ERROR', 40],
  },
}

function queueOf(
  appends: readonly Append[],
  owner: Omit<AppendOwner, 'origin' | 'transactionVersion'>,
): LogAppend[] {
  return appends.map(
    ([origin, bytes]) =>
      new LogAppend(
        { ...owner, origin, transactionVersion: 0 },
        0,
        new BatchBuffer(bytes),
        0,
        bytes.length,
      ),
  )
}

function resultOf({ baseOffset, errorCode, isDuplicate }: LogAppend): Result {
  if (isDuplicate) return `duplicate of ${baseOffset}`
  if (errorCode === ErrorCode.NONE) return baseOffset === NO_OFFSET ? 'next write' : baseOffset
  return Object.entries(ErrorCode).find(([, code]) => code === errorCode)![0] as Result
}

test.each(Object.entries(CASES))('%s', (_, { written = [], queued, limits = [], ...rest }) => {
  const state = {
    ...planState({ logEndOffset: LOG_END_OFFSET }),
    mayLackMarker: () => rest.mayLackMarker === true,
  }
  for (const bytes of written) learn(state, bytes)
  const called = vi.fn<() => undefined>()
  const queue = queueOf(queued, {
    mayLimitFirstSequences: true,
    limitFirstSequence: called,
    onRejected: called,
    onSettled: called,
  })
  const copyInputs = (): string => JSON.stringify([[...state.producers.values()], queue])
  const before = copyInputs()
  const plan = planAppend(state, queue, limits, 1000)
  expect(copyInputs()).toEqual(before)
  expect(planAppend(state, queue, limits, 1000)).toEqual(plan)
  expect(applyPlan(queue, plan)).toHaveLength(plan.acceptedCount)
  expect(queue.map(resultOf)).toEqual(rest.results)
  expect(plan.results).toHaveLength(rest.results.filter((it) => it !== 'next write').length)
  expect(plan.acceptedCount).toBe(rest.results.filter((it) => typeof it === 'number').length)
  expect(called).not.toHaveBeenCalled()
})

test("only the batches of clients' new producers get a sequence limit", () => {
  const state = planState()
  learn(state, sequenced(0))
  const isNew = client(5, 1, { producerId: 8 })
  const owner = { mayLimitFirstSequences: true, limitFirstSequence: () => 2, onSettled() {} }
  const queued: Append[] = [
    client(1),
    ['client', batchOf()],
    ['coordinator', isNew[1]],
    isNew,
    isNew,
  ]
  const queue = queueOf(queued, owner)
  expect([...findProducerLimits(state.producerState, queue, 4)]).toEqual([
    undefined,
    undefined,
    undefined,
    { firstSequenceMax: 2 },
  ])
  const unlimited = queueOf(queued, { ...owner, mayLimitFirstSequences: false })
  expect(findProducerLimits(state.producerState, unlimited, 4)).toEqual([])
})
