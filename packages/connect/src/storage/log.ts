import type { Producer } from '@samsa/client'

export interface LogEntry {
  readonly key: string
  /** The record's value as JSON text, or null for a tombstone. */
  readonly value: string | null
}

export type Replay = (entries: readonly (LogEntry & { readonly offset: number })[]) => void

/** The storage of configs, offsets or statuses: a topic, a file or memory. A write resolves once it is read back. */
export interface Log {
  start(): Promise<void>
  readToEnd(): Promise<void>
  write(entries: readonly LogEntry[], transactional?: Producer): Promise<void>
  close(): void
}

export type OpenLog = (replay: Replay) => Log

/** Opens the log of a standalone worker's configs or statuses. */
export function openMemoryLog(replay: Replay): Log {
  let offset = 0
  return {
    start: () => Promise.resolve(),
    readToEnd: () => Promise.resolve(),
    write: (entries) =>
      Promise.resolve().then(() =>
        replay(entries.map((entry) => ({ ...entry, offset: offset++ }))),
      ),
    close() {},
  }
}

export function entryOf(key: string, value: object | null): LogEntry {
  return { key, value: value === null ? null : JSON.stringify(value) }
}
