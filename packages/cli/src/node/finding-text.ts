import { relative } from 'node:path'
import type { Finding, Remedy } from '@samsa/log/inspect'
import { nullable, number, object, type JsonShape, string } from '../frame/shape.ts'

const remedies: Readonly<Record<Remedy, string>> = {
  start: 'the next start fixes this',
  repair: 'samsa log repair fixes this, discarding any unreadable batches',
  restore: 'restore the file from a backup or from another node',
  fetch:
    'the lost data can only come from another replica or a backup; samsa log repair accepts the loss',
}

/** The JSON output for one problem found in log files. */
export const findingShape: JsonShape<Finding> = object('', {
  path: string(
    'the file or directory that has the problem',
    '/var/lib/samsa/orders-0/00000000000000000000.log',
  ),
  position: nullable(number('byte position in the file; null if the whole file is affected', 71)),
  what: string('description of the problem', '71 bytes of a batch with a wrong CRC'),
  remedy: string(
    'how to fix the problem: "start" the node, "repair" with samsa log repair, "restore" from a backup, or "fetch" from another replica',
    'repair',
  ),
}) as JsonShape<Finding>

/** Formats a problem found in log files as one line: location, problem and fix. */
export function findingText({ path, position, what, remedy }: Finding, directory: string): string {
  const at = position === null ? '' : `, byte ${position}`
  return `${relative(directory, path)}${at}: ${what}; ${remedies[remedy]}.\n`
}
