import { messageOf, replaceFile, SerialQueue } from '@samsa/base'
import { createOnce } from '@samsa/object-store/core'
import { readFileIfThere } from '../work/files.ts'
import { TierError } from '../work/problems.ts'
import { CLUSTER_OBJECT, clusterIdIn, readClusterObject } from './own-objects.ts'
import type { RemoteLogHost } from './types.ts'

const FILE = 'remote-log-prefix'
const FILE_BYTES_MAX = 64 * 1024

/** Checks `samsa-cluster.json`. A local file remembers where this broker has seen it. */
export class PrefixClaim {
  readonly #host: RemoteLogHost
  readonly #location: string
  readonly #file = new SerialQueue()
  /** The location in which this broker has seen the object; empty if there is none. */
  #seenIn = ''

  constructor(host: RemoteLogHost) {
    this.#host = host
    this.#location = JSON.stringify([host.store.objects.location, host.store.prefix])
    void this.#withFile(async () => {
      const bytes = await readFileIfThere(host.disk, `${host.directory}/${FILE}`, FILE_BYTES_MAX)
      this.#seenIn = Buffer.from(bytes ?? []).toString()
    })
  }

  /** Claims the prefix if it is free. Rejects with REMOTE_FOREIGN_OBJECTS if it belongs to another cluster. */
  async check(signal: AbortSignal): Promise<void> {
    const { store, clusterId } = this.#host
    const owner = clusterIdIn(
      (await readClusterObject(store, signal)) ?? (await this.#create(signal)),
    )
    await this.#remember(owner === clusterId, signal)
    if (owner === clusterId) return
    const problem = owner === undefined ? 'names no cluster' : `names the cluster ${owner}`
    throw new TierError(
      `${store.prefix}${CLUSTER_OBJECT} in ${store.objects.location} ${problem}, and this is ${clusterId}. Give ` +
        'this cluster its own rsm.config.key.prefix, or delete that object if no other cluster uses the prefix.',
      'REMOTE_FOREIGN_OBJECTS',
    )
  }

  /** Resolves once the file is no longer in use. */
  idle(): Promise<void> {
    return this.#file.idle()
  }

  async #create(signal: AbortSignal): Promise<Uint8Array> {
    const { store, clusterId } = this.#host
    const key = store.prefix + CLUSTER_OBJECT
    const text = JSON.stringify({ version: 1, clusterId })
    await this.idle()
    // A folder that is not mounted looks like an empty bucket. Copies there would vanish at the next mount. Other
    // objects prove nothing, because requests that were running at the unmount write them there.
    const isMoved = this.#seenIn !== '' && [...this.#host.replicas()].length > 0
    if (this.#seenIn === this.#location || isMoved) {
      // Another task may have created the object since the caller's read.
      const bytes = await readClusterObject(store, signal)
      if (bytes !== undefined) return bytes
      const problem =
        this.#seenIn === this.#location
          ? `has vanished from ${store.objects.location}. If that is a folder, check that it is mounted`
          : `is not in ${store.objects.location}. Set the store and rsm.config.key.prefix as before, ${this.#seenIn}`
      throw new TierError(
        `${key} ${problem}. If the change is on purpose, create the object with the text ${text}.`,
      )
    }
    return createOnce(store.objects, key, Buffer.from(`${text}\n`), signal)
  }

  #remember(isOurs: boolean, signal: AbortSignal): Promise<void> {
    const { disk, directory } = this.#host
    return this.#withFile(async () => {
      const wasOurs = this.#seenIn === this.#location
      if (wasOurs === isOurs || signal.aborted) return
      this.#seenIn = isOurs ? this.#location : ''
      await replaceFile(disk, directory, FILE, [Buffer.from(this.#seenIn)])
    })
  }

  #withFile(work: () => Promise<void>): Promise<void> {
    return this.#file.run(work).catch((error: unknown) => {
      this.#host.logger.log('warn', `cannot use ${FILE}`, { error: messageOf(error) })
    })
  }
}
