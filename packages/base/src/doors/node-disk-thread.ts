import { workerData } from 'node:worker_threads'

import { runFileThread } from './node-file-calls.ts'
import { runWriterThread } from './node-writer-worker.ts'

/** Runs a log directory's writer thread or file thread. They share a script, and only the writer is given memory. */
export function runDiskThread(): void {
  if (workerData === undefined) runFileThread()
  else runWriterThread()
}
