import fs from 'node:fs'
import process from 'node:process'
import type { DatabaseSync } from 'node:sqlite'

import { type DirectoryLock, DiskError } from './disk.ts'
import { diskError } from './node-errors.ts'
import { lockHolder } from './node-lock-holder.ts'

/** SQLite result codes: another connection holds the lock; the file is not a database. */
const SQLITE_BUSY = 5
const SQLITE_NOTADB = 26

/**
 * Takes a POSIX lock on `path/.lock`, as a Java Kafka broker does. The lock works across containers, and the kernel
 * releases it when the process dies.
 *
 * Node has no file locking call, so this uses its built-in SQLite: an exclusive transaction locks the database
 * file. Nothing is written, so the file stays empty. The kernel releases the lock as soon as this process closes
 * any other descriptor of the file, so no other code may open it.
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
    const detail =
      `node:sqlite, which Samsa uses to lock files, is not available in this Node.js ${process.version}. ` +
      'Remove --no-experimental-sqlite, or use a build from nodejs.org.'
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

/** Loads `node:sqlite` without Node 22's experimental warning on stderr. The API used here has not changed since. */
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
    // The lock file has content. A process that holds the lock always keeps the file empty, so the lock is free:
    // truncate the file and retry.
    fs.truncateSync(lockPath, 0)
    return holdFile(Database, lockPath)
  }
}

function lockedError(lockPath: string): DiskError {
  const detail = `${lockHolder(lockPath)} is using this directory. Stop it, or give this node its own directory.`
  return new DiskError('DISK_LOCKED', 'lock', lockPath, detail)
}
