import { setTimeout as delay } from 'node:timers/promises'
import type { ClientConnection, KnownTopic } from '@samsa/client'
import {
  type Api,
  ErrorCode,
  errorName,
  findCoordinatorApi,
  findCoordinatorRequest,
} from '@samsa/protocol'
import type { BenchCluster } from '../cluster/clusters.ts'
import type { Goal } from '../cluster/figures.ts'
import { addressOf } from '../saturate/options.ts'
import { connectTo } from '../starts/served-topic.ts'

export interface CoordinatorsContext {
  readonly cluster: BenchCluster
  /** A topic with 1,000 partitions, for groups to subscribe to and commit offsets for. */
  readonly wideTopic: KnownTopic
  readonly seconds: number
  /** How long the benchmark applies each load before it starts measuring. */
  readonly warmSeconds: number
  readonly record: (figure: string, value: number, goal?: Goal) => void
}

export const ROUNDS = 3
const RETRY_MS = 20

/** The benchmark's connections to group coordinators. Disposing of this object closes them all. */
export class Connections {
  readonly #bootstrap: string
  readonly #open: Promise<ClientConnection>[] = []
  #lookup: Promise<ClientConnection> | undefined

  constructor({ bootstrap }: Pick<BenchCluster, 'bootstrap'>) {
    this.#bootstrap = bootstrap
  }

  open(address: string): Promise<ClientConnection> {
    const { host, port } = addressOf(address)
    const connection = connectTo(port, host)
    this.#open.push(connection)
    return connection
  }

  /** Returns `host:port` of each group's coordinator. */
  async findCoordinators(groupIds: readonly string[]): Promise<string[]> {
    const connection = await (this.#lookup ??= this.open(this.#bootstrap.split(',')[0]!))
    const request = findCoordinatorRequest({ coordinatorKeys: [...groupIds] })
    for (;;) {
      const { coordinators } = await send(connection, findCoordinatorApi, request)
      if (coordinators.every(({ errorCode }) => errorCode === ErrorCode.NONE)) {
        return coordinators.map(({ host, port }) => `${host}:${port}`)
      }
      await delay(RETRY_MS)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const result of await Promise.allSettled(this.#open)) {
      if (result.status === 'fulfilled') result.value.close()
    }
  }
}

export function send<Request, Response>(
  connection: ClientConnection,
  api: Api<Request, Response>,
  request: Request,
): Promise<Response> {
  return connection.send(api, connection.versionOf(api), request)
}

/** Repeats a request while the coordinator is moving or loading, and throws on any other error. */
export async function retryWhileLoading(
  what: string,
  attempt: () => Promise<number>,
): Promise<void> {
  const retriable: readonly number[] = [
    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
    ErrorCode.NOT_COORDINATOR,
  ]
  for (let errorCode = await attempt(); errorCode !== ErrorCode.NONE; errorCode = await attempt()) {
    if (!retriable.includes(errorCode)) throw new Error(`${what}: ${errorName(errorCode)}`)
    await delay(RETRY_MS)
  }
}

/** Calls each of the given functions in its own loop for the given time. Returns the calls completed per second. */
export async function runLoops(
  seconds: number,
  steps: readonly (() => Promise<void>)[],
): Promise<number> {
  const startMs = performance.now()
  let count = 0
  await Promise.all(
    steps.map(async (step) => {
      for (; performance.now() - startMs < seconds * 1000; count++) await step()
    }),
  )
  return (1000 * count) / (performance.now() - startMs)
}

export function quantile(values: readonly number[], fraction: number): number {
  return values.toSorted((one, other) => one - other)[Math.floor(fraction * (values.length - 1))]!
}

export const sum = (values: readonly number[]): number =>
  values.reduce((total, value) => total + value, 0)
