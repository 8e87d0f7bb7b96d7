import { nearestName, SAMSA_VERSION } from '@samsa/base'
import { startKafka } from '../start-kafka.ts'
import { describeCluster, methods, type Target } from './methods.ts'
import { readKafkaOptions } from './params.ts'

const methodNames: readonly string[] = ['startKafka', ...Object.keys(methods)]

/** Other languages' test runners allow more than Node's, and Java's consumer commits only every five seconds. */
const TIMEOUT_MS = 10_000

/** The one cluster of a `samsa test-cluster` process. */
export class ControlledCluster {
  /** Set from the start of `startKafka`, and cleared if that fails. It then resolves with undefined. */
  #target: Promise<Target | undefined> | undefined
  #keepsData = false

  /** Whether the nodes use a directory of the caller's. */
  get keepsData(): boolean {
    return this.#keepsData
  }

  /** Resolves with a JSON value, or undefined. Rejects with a `TypeError` if the call is invalid. */
  async call(name: string, params: unknown): Promise<unknown> {
    if (name === 'startKafka') return this.#start(params)
    if (!methodNames.includes(name)) {
      const near = nearestName(name, methodNames)
      const hint =
        near === undefined ? `Valid names are ${methodNames.join(', ')}.` : `Did you mean ${near}?`
      throw new TypeError(`Unknown method "${name}". ${hint}`)
    }
    const target = await this.#target
    if (target === undefined)
      throw new TypeError(`${name}: no cluster has been started. Call startKafka first.`)
    return methods[name as keyof typeof methods](target, params, name)
  }

  /** Ends the nodes, after a start in progress. Only data that is kept needs a clean shutdown, which is slower. */
  async close(): Promise<void> {
    const kafka = (await this.#target)?.kafka
    await (this.#keepsData ? kafka?.stop() : kafka?.kill())
  }

  async #start(params: unknown): Promise<object> {
    if (this.#target !== undefined) {
      throw new TypeError(
        'startKafka: this process already has a cluster. Call start to restart it, or run another samsa test-cluster for a second one.',
      )
    }
    const options = readKafkaOptions(params, 'startKafka')
    this.#keepsData = options.directory !== undefined
    const starting = startKafka({ ...options, timeoutMs: options.timeoutMs ?? TIMEOUT_MS })
    this.#target = starting.then(
      (kafka): Target => ({ kafka, faults: [] }),
      () => (this.#target = undefined),
    )
    return { version: SAMSA_VERSION, ...describeCluster(await starting) }
  }
}
