/** The worker thread that compares records with a search's filter. */
import { type MessagePort, parentPort } from 'node:worker_threads'
import { createBatchTools, loadNodeAccelerators } from '@samsa/client/node'
import type {
  PrefixLookup,
  PrefixMeaning,
  SchemaFailure,
  SchemaLookup,
} from '../api/records/schema-decoder.ts'
import { Searcher, type SearchResult, type SearchTask } from '../api/records/search-task.ts'

/** A call of a method of `SchemaChecks`, which runs in the main thread. */
type Check =
  | { readonly kind: 'authorize'; readonly lookup: SchemaLookup }
  | { readonly kind: 'classify'; readonly lookup: PrefixLookup }

export type CheckResult = SchemaFailure | PrefixMeaning | undefined

export type WorkerRequest =
  | { readonly kind: 'task'; readonly task: SearchTask }
  | { readonly kind: 'checked'; readonly id: number; readonly result: CheckResult }

export type WorkerResponse =
  | { readonly kind: 'result'; readonly result: SearchResult }
  | (Check & { readonly id: number })

function serve(port: MessagePort): void {
  const pending = new Map<number, (result: CheckResult) => void>()
  let nextId = 0

  function check(call: Check): Promise<CheckResult> {
    const id = nextId++
    port.postMessage({ ...call, id } satisfies WorkerResponse)
    return new Promise((resolve) => pending.set(id, resolve))
  }

  const tools = createBatchTools(loadNodeAccelerators())
  const searcher = new Searcher(tools, () => performance.now(), {
    authorize: (lookup) =>
      check({ kind: 'authorize', lookup }) as Promise<SchemaFailure | undefined>,
    classify: (lookup) => check({ kind: 'classify', lookup }) as Promise<PrefixMeaning>,
  })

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
    pending.get(request.id)!(request.result)
    pending.delete(request.id)
  })
}

serve(parentPort!)
parentPort!.postMessage('ready')
