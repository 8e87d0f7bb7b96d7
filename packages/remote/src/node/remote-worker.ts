/** The entry point of the thread that talks to the object store. */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import { isInSharedMemory, messageOf } from '@samsa/base'
import {
  isStoreError,
  type ObjectStore,
  openService,
  performCall,
  type ServiceSettings,
} from '@samsa/object-store'
import type { ThreadReply, ThreadRequest } from './store-thread.ts'

function serveCalls(port: MessagePort, store: ObjectStore): void {
  const running = new Map<number, AbortController>()
  const serve = async ({ id, call }: ThreadRequest): Promise<void> => {
    if (call === undefined) return running.get(id)?.abort()
    const controller = new AbortController()
    running.set(id, controller)
    try {
      const result = await performCall(store, call, controller.signal)
      const isOwn = result instanceof Uint8Array && !isInSharedMemory(result)
      const moved = isOwn ? [result.buffer as ArrayBuffer] : []
      port.postMessage({ id, result } satisfies ThreadReply, moved)
    } catch (error) {
      const code = isStoreError(error) ? error.code : 'STORE_UNAVAILABLE'
      port.postMessage({ id, error: { code, message: messageOf(error) } } satisfies ThreadReply)
    } finally {
      running.delete(id)
    }
  }
  port.on('message', (request: ThreadRequest) => void serve(request))
}

serveCalls(parentPort!, openService(workerData as ServiceSettings))
