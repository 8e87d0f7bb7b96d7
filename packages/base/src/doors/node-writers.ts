import { type FileWrite, WriterThread } from './node-writer-thread.ts'

/** Bounds the memory that a directory's threads take, since each has its own heap and buffer. */
const THREADS_MAX = 4
/** A thread with this much left to write is behind. It is about a millisecond of work. */
const BEHIND_BYTES = 1024 * 1024

export interface WriterOptions {
  /** A module that calls `runDiskThread`. Without one, bulk writes and bursts of short calls run on the thread pool too. */
  readonly workerUrl: URL | undefined
  /** How many writer threads a log directory may have right now. It may always have one. */
  readonly threadsMax?: () => number
  /** Reports that a writer thread is starting, which means that the disk is under heavy load. */
  readonly onStart?: () => void
  /** Reports that a writer thread has failed. No write is lost: the thread pool takes over for good. */
  readonly onFailure: (error: Error) => void
  /** Reports that a file thread has failed. Its unfinished calls fail, and the thread pool takes the later ones. */
  readonly onFileThreadFailure?: (error: Error) => void
}

/**
 * The writer threads of a node. Each log directory has its own, so that a blocked disk does not delay the writes to other
 * disks. Writes go to one thread until it is behind, and then to the next, which is started if need be. Writes can
 * therefore complete in any order, as on the thread pool.
 */
export class Writers {
  /** Undefined if there are no threads, or one has failed. */
  options: WriterOptions | undefined
  /** The first thread of a directory takes its next write. */
  readonly #byDirectory = new Map<string, WriterThread[]>()
  readonly #writeOnPool: (directory: string, write: FileWrite) => void

  constructor(
    options: WriterOptions | undefined,
    writeOnPool: (directory: string, write: FileWrite) => void,
  ) {
    this.options = options
    this.#writeOnPool = writeOnPool
  }

  /** Submits a write. Returns false if no thread takes it; the caller must then write it. */
  offer(directory: string, write: FileWrite): boolean {
    let threads = this.#byDirectory.get(directory)
    if (threads === undefined) this.#byDirectory.set(directory, (threads = []))
    if (threads.length === 0 || threads[0]!.pendingBytes >= BEHIND_BYTES)
      this.#moveOn(directory, threads)
    return threads[0]?.offer(write) === true
  }

  /** Makes a directory's threads exit after the writes that were submitted. */
  stop(directory: string): void {
    for (const thread of this.#byDirectory.get(directory) ?? []) thread.stop()
    this.#byDirectory.delete(directory)
  }

  #moveOn(directory: string, threads: WriterThread[]): void {
    const next = threads.findIndex(
      (thread) => thread.isRunning && thread.pendingBytes < BEHIND_BYTES,
    )
    if (next > 0) threads.push(...threads.splice(0, next))
    else if (threads.length === 0 || this.#mayAddTo(threads)) this.#start(directory, threads)
  }

  #mayAddTo(threads: readonly WriterThread[]): boolean {
    const threadsMax = Math.min(THREADS_MAX, this.options?.threadsMax?.() ?? 1)
    return threads.length < threadsMax && threads.every(({ isRunning }) => isRunning)
  }

  #start(directory: string, threads: WriterThread[]): void {
    const { options } = this
    if (options?.workerUrl === undefined) return
    const onFailure = (failure: Error): void => {
      this.options = undefined
      options.onFailure(failure)
    }
    options.onStart?.()
    try {
      const thread: WriterThread = new WriterThread(options.workerUrl, (failure, unfinished) => {
        threads.splice(threads.indexOf(thread), 1)
        for (const write of unfinished) this.#writeOnPool(directory, write)
        if (failure !== undefined) onFailure(failure)
      })
      threads.push(thread)
    } catch (error) {
      onFailure(error as Error)
    }
  }
}
