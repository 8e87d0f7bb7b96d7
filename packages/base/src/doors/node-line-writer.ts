import fs from 'node:fs'

const RETRIES_MAX = 200
const RETRY_MS = 5

/**
 * Returns a function that writes text synchronously to stdout or stderr, as a logger's destination. If the pipe
 * stays full for a second, the text is dropped so that the node does not block. Text is also dropped if the reader
 * has closed the pipe.
 */
export function syncTextWriter(file: number): (text: string) => void {
  const pause = new Int32Array(new SharedArrayBuffer(4))
  return (text) => {
    const bytes = Buffer.from(text)
    let written = 0
    let retries = 0
    while (written < bytes.length && retries < RETRIES_MAX) {
      try {
        written += fs.writeSync(file, bytes, written)
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') return
        retries++
        Atomics.wait(pause, 0, 0, RETRY_MS)
      }
    }
  }
}
