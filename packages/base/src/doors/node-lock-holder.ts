import fs from 'node:fs'

/**
 * Describes the holder of a file's POSIX lock for an error message, such as `process 4711`, using `/proc/locks`.
 * Processes in other containers are not listed there. Does not open the file, because closing it would release this
 * process's lock.
 */
export function lockHolder(path: string): string {
  const { dev, ino } = fs.statSync(path, { bigint: true })
  const device = `${hex2(major(dev))}:${hex2(minor(dev))}`
  for (const line of textOf('/proc/locks').split('\n')) {
    const lock = parseLock(line)
    if (lock === undefined || lock.inode !== String(ino)) continue
    // On an overlay file system, `/proc/locks` and `stat` can report different devices for one file. So if the
    // devices differ, check whether the lock holder has the file open.
    if (lock.device !== device && !hasOpen(lock.pid, path)) continue
    return lock.pid === process.pid ? 'another node in this process' : `process ${lock.pid}`
  }
  return 'another process'
}

interface PosixLock {
  readonly pid: number
  /** The device as `major:minor`, in hexadecimal. */
  readonly device: string
  readonly inode: string
}

/**
 * Parses a line of `/proc/locks`, such as `1: POSIX ADVISORY WRITE 2219 fe:00:131079 0 EOF`. Lines with `->` are
 * waiters and do not match.
 */
function parseLock(line: string): PosixLock | undefined {
  const fields = /^\d+: POSIX +\S+ +\S+ +(\d+) +([0-9a-f]+:[0-9a-f]+):(\d+) /.exec(line)
  if (fields === null) return undefined
  return { pid: Number(fields[1]), device: fields[2] ?? '', inode: fields[3] ?? '' }
}

function hasOpen(pid: number, path: string): boolean {
  const target = realPathOf(path)
  return namesIn(`/proc/${pid}/fd`).some((name) => linkOf(`/proc/${pid}/fd/${name}`) === target)
}

function textOf(path: string): string {
  try {
    return fs.readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

function linkOf(path: string): string {
  try {
    return fs.readlinkSync(path)
  } catch {
    return ''
  }
}

function realPathOf(path: string): string {
  try {
    return fs.realpathSync(path)
  } catch {
    return path
  }
}

function namesIn(path: string): readonly string[] {
  try {
    return fs.readdirSync(path)
  } catch {
    return []
  }
}

/** Extracts the major number from a Linux device number, where the major and minor bits are interleaved. */
function major(device: bigint): bigint {
  return ((device >> 8n) & 0xfffn) | ((device >> 32n) & ~0xfffn)
}

function minor(device: bigint): bigint {
  return (device & 0xffn) | ((device >> 12n) & ~0xffn)
}

function hex2(value: bigint): string {
  return value.toString(16).padStart(2, '0')
}
