import { confirmImage, type TaskContext } from './context.ts'
import {
  readOwnObject,
  REPAIR_REQUEST,
  type RepairRequest,
  type RepairResponse,
  repairResponsesOf,
  writeOwnObject,
} from './own-objects.ts'

/** Tells `samsa tier repair` that this broker uses the prefix, and whether it is in the cluster that is being repaired. */
export class RepairResponder {
  readonly #context: TaskContext
  readonly #onRepaired: () => void
  #last: { readonly id: string; readonly hasRecord: boolean } | undefined = undefined

  constructor(context: TaskContext, onRepaired: () => void) {
    this.#context = context
    this.#onRepaired = onRepaired
  }

  async poll(signal: AbortSignal): Promise<void> {
    const { host, metadata } = this.#context
    const request = await readOwnObject<RepairRequest>(host.store, REPAIR_REQUEST, signal)
    if (request === null || request?.id === this.#last?.id) return
    if (this.#last?.hasRecord === true) this.#onRepaired()
    this.#last = undefined
    if (request === undefined) return
    const name = `${repairResponsesOf(request)}${host.incarnationId}.json`
    const respond = (response: RepairResponse): Promise<void> =>
      writeOwnObject(host.store, name, response, signal)
    // A broker that cannot read its metadata topic must be noticed too.
    await respond({ brokerId: host.nodeId, hasRecord: null })
    // The command deletes the objects of topics that a broker does not know, and it may ask any broker.
    await confirmImage(this.#context, signal)
    const hasRecord = (await metadata.lookUp(request.bookmark)) === 'present'
    await respond({ brokerId: host.nodeId, hasRecord })
    this.#last = { id: request.id, hasRecord }
  }
}
