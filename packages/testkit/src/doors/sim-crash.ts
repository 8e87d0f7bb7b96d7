/**
 * Which unsynced writes and directory changes a volume keeps after a power failure.
 *
 * | mode | file data | directory changes |
 * | --- | --- | --- |
 * | `dropUnsynced` | none | none |
 * | `keepPrefix` | a random prefix of each file's writes | a random prefix |
 * | `tearLast` | the same, plus the next write up to a 512-byte boundary | a random prefix |
 * | `keepBlocks` | random 4 KiB blocks | a random prefix |
 * | `zeroFill` | file sizes only, filled with zeros | a random prefix |
 * | `loseNames` | all | none: renames and new files are lost |
 * | `keepAll` | all | all |
 */
export type CrashMode =
  | 'dropUnsynced'
  | 'keepPrefix'
  | 'tearLast'
  | 'keepBlocks'
  | 'zeroFill'
  | 'loseNames'
  | 'keepAll'

export const crashModes: readonly CrashMode[] = [
  'dropUnsynced',
  'keepPrefix',
  'tearLast',
  'keepBlocks',
  'zeroFill',
  'loseNames',
  'keepAll',
]

export const SECTOR_BYTES = 512
export const BLOCK_BYTES = 4096
