import fs from 'node:fs'
import process from 'node:process'
import type { DatabaseSync } from 'node:sqlite'

import { type DirectoryLock, DiskError } from './disk.ts'
import { diskError } from './node-errors.ts'
import { lockHolder } from './node-lock-holder.ts'

/** What SQLite answers: another holds the lock, or the file has something in it that is no database. */
const SQLITE_BUSY = 5
const SQLITE_NOTADB = 26

/**
 * Takes `path/.lock` as a Kafka broker on a JVM does: with a POSIX lock on the file, which the kernel
 * keeps for the process, whatever container it runs in, and takes back when it dies.
 *
 * Node has no call for it, its built-in SQLite has one: a transaction that excludes all others locks
 * its file. Nothing is ever written, so the file stays empty. The kernel gives the lock up as soon as
 * this process closes the file through any other descriptor: nothing else here may open it.
 */
export async function lockDirectory(path: string): Promise<DirectoryLock> {
  const lockPath = path.endsWith('/') ? `${path}.lock` : `${path}/.lock`
  try {
    fs.accessSync(path, fs.constants.W_OK)
  } catch (error) {
    throw diskError(error as Error, 'lock', path)
  }
  const sqlite = loadSqlite()
  if (sqlite === undefined) {
    const detail = `this Node ${process.version} runs without node:sqlite, which Samsa locks files with. Remove --no-experimental-sqlite, or use a build from nodejs.org.`
    throw new DiskError('DISK_IO', 'lock', lockPath, detail)
  }
  const database = holdFile(sqlite.DatabaseSync, lockPath)
  return {
    release: () => {
      if (database.isOpen) database.close()
      return Promise.resolve()
    },
  }
}

/** Node 22 warns of it on stderr, as of something new; what we use has not changed since. */
function loadSqlite(): typeof import('node:sqlite') | undefined {
  const own = Object.getOwnPropertyDescriptor(process, 'emitWarning')
  process.emitWarning = () => {}
  try {
    return process.getBuiltinModule('node:sqlite')
  } finally {
    if (own !== undefined) Object.defineProperty(process, 'emitWarning', own)
  }
}

function holdFile(Database: typeof DatabaseSync, lockPath: string): DatabaseSync {
  let database: DatabaseSync | undefined
  try {
    database = new Database(lockPath)
    database.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE')
    return database
  } catch (error) {
    database?.close()
    const code = (error as { errcode?: number }).errcode
    if (code === SQLITE_BUSY) throw lockedError(lockPath)
    if (code !== SQLITE_NOTADB) throw diskError(error as Error, 'lock', lockPath)
    // Nobody's: whoever holds the file keeps it empty.
    fs.truncateSync(lockPath, 0)
    return holdFile(Database, lockPath)
  }
}

function lockedError(lockPath: string): DiskError {
  const detail = `${lockHolder(lockPath)} is using this directory. Stop it, or give this node a directory of its own.`
  return new DiskError('DISK_LOCKED', 'lock', lockPath, detail)
}
