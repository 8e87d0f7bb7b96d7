/**
 * `node --import …/sync-journal.ts` with SAMSA_SYNC_JOURNAL=FILE: the process notes there how much of each file
 * a power cut would leave, as lines of `device:inode synced|cut bytes`.
 */
import fs from 'node:fs'

const journal = fs.openSync(process.env['SAMSA_SYNC_JOURNAL']!, 'a')
const { fdatasync, ftruncate } = fs

function note({ dev, ino }: fs.Stats, what: 'synced' | 'cut', sizeBytes: number): void {
  fs.writeSync(journal, `${dev}:${ino} ${what} ${sizeBytes}\n`)
}

Object.assign(fs, {
  fdatasync(file: number, done: fs.NoParamCallback): void {
    // What is written while the sync is under way may not be a part of it.
    const before = fs.fstatSync(file)
    fdatasync(file, (error) => {
      if (error === null) note(before, 'synced', before.size)
      done(error)
    })
  },
  ftruncate(file: number, sizeBytes: number, done: fs.NoParamCallback): void {
    note(fs.fstatSync(file), 'cut', sizeBytes)
    ftruncate(file, sizeBytes, done)
  },
})
