/** The worker thread that compares records with a search's filter. */
import { type MessagePort, parentPort } from 'node:worker_threads'
import { createBatchTools, loadNodeAccelerators } from '@samsa/client/node'
import type { SchemaFailure, SchemaLookup } from '../api/records/schema-decoder.ts'
import { Searcher, type SearchResult, type SearchTask } from '../api/records/search-task.ts'

export type WorkerRequest =
  | { readonly kind: 'task'; readonly task: SearchTask }
  | { readonly kind: 'authorized'; readonly key: string; readonly failure?: SchemaFailure }

export type WorkerResponse =
  | { readonly kind: 'result'; readonly result: SearchResult }
  | { readonly kind: 'authorize'; readonly key: string; readonly lookup: SchemaLookup }

function serve(port: MessagePort): void {
  const pending = new Map<string, PromiseWithResolvers<SchemaFailure | undefined>>()

  function authorize(lookup: SchemaLookup): Promise<SchemaFailure | undefined> {
    const key = `${lookup.name} ${lookup.subject}`
    if (!pending.has(key)) {
      pending.set(key, Promise.withResolvers())
      port.postMessage({ kind: 'authorize', key, lookup } satisfies WorkerResponse)
    }
    return pending.get(key)!.promise
  }

  const tools = createBatchTools(loadNodeAccelerators())
  const searcher = new Searcher(tools, () => performance.now(), authorize)

  async function run(task: SearchTask): Promise<void> {
    const result = await searcher.run(task)
    const payloads = result.partitions.flatMap(({ batches }) =>
      [...batches.values()].flatMap(({ payload }) => payload?.buffer ?? []),
    )
    port.postMessage({ kind: 'result', result } satisfies WorkerResponse, payloads)
  }

  port.on('message', (request: WorkerRequest) => {
    // A rejection ends the thread, and reaches the console as the worker's error.
    if (request.kind === 'task') return void run(request.task)
    pending.get(request.key)!.resolve(request.failure)
    pending.delete(request.key)
  })
}

serve(parentPort!)
parentPort!.postMessage('ready')
