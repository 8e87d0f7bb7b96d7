/**
 * Preloaded with `node --import …/sync-journal.ts` and SAMSA_SYNC_JOURNAL=FILE. Records in FILE how much of each
 * file would survive a power loss, as lines of `device:inode synced|cut bytes`.
 */
import fs from 'node:fs'

const journal = fs.openSync(process.env['SAMSA_SYNC_JOURNAL']!, 'a')
const { fdatasync, ftruncate } = fs

function record({ dev, ino }: fs.Stats, what: 'synced' | 'cut', sizeBytes: number): void {
  fs.writeSync(journal, `${dev}:${ino} ${what} ${sizeBytes}\n`)
}

Object.assign(fs, {
  fdatasync(file: number, done: fs.NoParamCallback): void {
    // Take the file size before the sync, because bytes written during the sync are not guaranteed to be synced.
    const before = fs.fstatSync(file)
    fdatasync(file, (error) => {
      if (error === null) record(before, 'synced', before.size)
      done(error)
    })
  },
  ftruncate(file: number, sizeBytes: number, done: fs.NoParamCallback): void {
    record(fs.fstatSync(file), 'cut', sizeBytes)
    ftruncate(file, sizeBytes, done)
  },
})
