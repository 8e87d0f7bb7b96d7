import { open } from 'node:fs/promises'
import { type Operation, operationOf } from '@samsa/testkit/history'

/** Thrown if a file is not a valid history. */
export class BadHistoryError extends Error {
  override readonly name = 'BadHistoryError'
}

/**
 * Reads the operations of a file, one per line. A last line without a newline is ignored, because a killed process
 * may have written only part of it. Throws `BadHistoryError` for any other invalid line.
 */
async function* readOperations(path: string): AsyncGenerator<Operation> {
  await using file = await open(path)
  let [number, rest] = [0, '']
  for await (const piece of file.createReadStream({ encoding: 'utf8', autoClose: false })) {
    const lines = (rest + String(piece)).split('\n')
    rest = lines.pop()!
    for (const line of lines) {
      number++
      try {
        if (line !== '') yield operationOf(line)
      } catch (error) {
        throw new BadHistoryError(`${path}, line ${number}: ${(error as Error).message}`)
      }
    }
  }
}

/** Merges the history files of several processes by `atMs`, preserving the order within each file. */
export async function* mergeHistories(paths: readonly string[]): AsyncGenerator<Operation> {
  const files = await Promise.all(
    paths.map(async (path) => {
      const operations = readOperations(path)
      return { operations, head: (await operations.next()).value }
    }),
  )
  for (;;) {
    let first: (typeof files)[number] | undefined
    for (const file of files) {
      if (file.head === undefined) continue
      if (first === undefined || timeOf(file.head) < timeOf(first.head!)) first = file
    }
    if (first === undefined) return
    yield first.head!
    first.head = (await first.operations.next()).value
  }
}

/**
 * An operation without a timestamp sorts first, so that the merge puts it directly after the previous operation in
 * its file.
 */
function timeOf({ atMs }: Operation): number {
  return atMs ?? -Infinity
}
