import type { Mutant } from './mutant.ts'

const task = 'packages/connect/src/task'

/** Deliberate bugs for mutation testing, in how the Connect worker commits offsets and restarts tasks. */
export const workerMutants: readonly Mutant[] = [
  {
    name: 'sink-commits-one-offset-early',
    file: `${task}/sink-partitions.ts`,
    find: 'state.written = record.offset + 1',
    replace: 'state.written = record.offset',
  },
  {
    name: 'sink-commits-after-losing-its-buffer',
    file: `${task}/sink-task.ts`,
    find: 'return this.#sink?.flush !== undefined',
    replace: 'return false',
  },
  {
    name: 'source-restarts-in-a-snapshot',
    file: `${task}/source-writer.ts`,
    find: 'return isResumable && offsets.length > 0',
    replace: 'return offsets.length > 0',
  },
]
