import type { ComputeTask } from '@samsa/base'
import { expect } from 'vitest'

import type { DoorCase } from './conformance.ts'

class TaskFailure extends Error {
  override readonly name = 'TaskFailure'
  readonly code = 'TASK_FAILED'
}

const sumTask: ComputeTask<readonly Uint8Array[], { sum: number; count: number }> = {
  name: 'conformance/sum',
  run(parts) {
    let sum = 0
    for (const part of parts) for (const byte of part) sum += byte
    return { sum, count: parts.length }
  },
}

const doubleTask: ComputeTask<Uint8Array, Uint8Array> = {
  name: 'conformance/double',
  run: (bytes) => bytes.map((byte) => byte * 2),
}

const failTask: ComputeTask<string, never> = {
  name: 'conformance/fail',
  run(message) {
    throw new TaskFailure(message)
  },
}

const countTask: ComputeTask<{ memory: SharedArrayBuffer; add: Uint8Array }, number> = {
  name: 'conformance/count',
  run({ memory, add }) {
    const counts = new Int32Array(memory)
    for (const index of add) counts[index]!++
    return counts[0]!
  },
}

/** The tasks that a worker thread must register so that the conformance tests can run on it. */
export const conformanceTasks: readonly ComputeTask<never, unknown>[] = [
  sumTask,
  doubleTask,
  failTask,
  countTask,
]

export const computeCases: readonly DoorCase[] = [
  {
    promise: 'a task returns its result, with byte arrays as input and output',
    async check({ doors: { compute } }) {
      const parts = [Uint8Array.of(1, 2, 3), new Uint8Array(100_000).fill(1)]
      expect(await compute.run(sumTask, parts)).toEqual({ sum: 100_006, count: 2 })
      expect(await compute.run(doubleTask, Uint8Array.of(1, 2, 3))).toEqual(Uint8Array.of(2, 4, 6))
    },
  },
  {
    promise: 'a view of a larger buffer arrives as just the viewed bytes',
    async check({ doors: { compute } }) {
      const whole = Uint8Array.from({ length: 64 }, (_, index) => index)
      expect(await compute.run(doubleTask, whole.subarray(10, 13))).toEqual(
        Uint8Array.of(20, 22, 24),
      )
      expect(whole[10]).toBe(10)
    },
  },
  {
    promise: 'shared memory is shared between the caller and successive tasks',
    async check({ doors: { compute } }) {
      const memory = new SharedArrayBuffer(8)
      expect(await compute.run(countTask, { memory, add: Uint8Array.of(0, 1, 0) })).toBe(2)
      expect(await compute.run(countTask, { memory, add: Uint8Array.of(0) })).toBe(3)
      expect([...new Int32Array(memory)]).toEqual([3, 1])
    },
  },
  {
    promise: 'an error thrown by a task rejects the call with the same name, message and code',
    async check({ doors: { compute } }) {
      const failure: unknown = await compute.run(failTask, 'no such luck').catch((error) => error)
      expect(failure).toMatchObject({
        name: 'TaskFailure',
        message: 'no such luck',
        code: 'TASK_FAILED',
      })
    },
  },
  {
    promise: 'a task never completes synchronously',
    async check({ doors: { compute } }) {
      let isOver = false
      const running = compute.run(sumTask, []).then(() => (isOver = true))
      await Promise.resolve()
      expect(isOver).toBe(false)
      await running
      expect(isOver).toBe(true)
    },
  },
  {
    promise: 'concurrent tasks each get their own result or error',
    async check({ doors: { compute } }) {
      const results = await Promise.allSettled(
        Array.from({ length: 40 }, (_, index) =>
          index % 10 === 9
            ? compute.run(failTask, `${index}`)
            : compute.run(sumTask, [Uint8Array.of(index)]),
        ),
      )
      for (const [index, result] of results.entries()) {
        if (index % 10 === 9) expect(result.status).toBe('rejected')
        else expect(result).toMatchObject({ value: { sum: index, count: 1 } })
      }
    },
  },
]
