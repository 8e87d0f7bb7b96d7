import { Worker } from 'node:worker_threads'
import { messageOf } from '@samsa/base'
import {
  cancelledError,
  forwardStore,
  type ObjectStore,
  ObjectStoreError,
  type ServiceSettings,
  type StoreCall,
  type StoreFailure,
} from '@samsa/object-store'

/** A message without a call cancels the call with its ID. */
export interface ThreadRequest {
  readonly id: number
  readonly call?: StoreCall
}

export interface ThreadReply {
  readonly id: number
  readonly result?: unknown
  readonly error?: { readonly code: StoreFailure; readonly message: string }
}

/**
 * Runs a store's requests in a worker thread, which keeps TLS and hashing off the event loop. The thread starts with the
 * first call, and again after a crash. A call ends only when the thread is done with its bytes, which may be shared.
 */
export function openInThread(entry: URL, settings: ServiceSettings, location: string): ObjectStore {
  const pending = new Map<number, (reply: ThreadReply) => void>()
  let worker: Worker | undefined
  let lastId = 0
  let isClosed = false

  const start = (): Worker => {
    const started = new Worker(entry, { workerData: settings, name: 'remote store' })
    let reason = 'it ended'
    started.on('message', (reply: ThreadReply) => pending.get(reply.id)?.(reply))
    started.on('error', (error) => (reason = messageOf(error)))
    started.on('exit', () => {
      worker = undefined
      const error = isClosed
        ? cancelledError(location)
        : new ObjectStoreError('STORE_UNAVAILABLE', `The thread for ${location} failed: ${reason}.`)
      for (const [id, settle] of pending) settle({ id, error })
    })
    return started
  }

  const handle = (call: StoreCall, signal: AbortSignal | undefined): Promise<unknown> =>
    new Promise((resolve, reject) => {
      if (isClosed || signal?.aborted) return reject(cancelledError(location))
      const thread = (worker ??= start())
      const id = (lastId += 1)
      const cancel = (): void => thread.postMessage({ id } satisfies ThreadRequest)
      // Nothing is transferred from here: once a buffer is detached, V8 checks every typed array access in this thread.
      thread.postMessage({ id, call } satisfies ThreadRequest)
      thread.ref()
      signal?.addEventListener('abort', cancel)
      pending.set(id, ({ result, error }) => {
        pending.delete(id)
        if (pending.size === 0) thread.unref()
        signal?.removeEventListener('abort', cancel)
        if (error === undefined) resolve(result)
        else reject(new ObjectStoreError(error.code, error.message))
      })
    })

  return forwardStore(location, handle, () => {
    isClosed = true
    void worker?.terminate()
  })
}
