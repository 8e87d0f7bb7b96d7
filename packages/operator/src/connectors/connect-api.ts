import { messageOf, tryParseJson } from '@samsa/base'
import type { Fields, Labels } from '../kube/objects.ts'
import type { ConnectorStatus } from '../resources/connect.ts'
import type { SendHttp } from '../runtime/send-http.ts'

export type TargetState = 'RUNNING' | 'PAUSED' | 'STOPPED'

const MESSAGE_LENGTH_MAX = 4000
const stateActions = { RUNNING: 'resume', PAUSED: 'pause', STOPPED: 'stop' } as const

export class ConnectApiError extends Error {
  override readonly name = 'ConnectApiError'
  /** The HTTP status; undefined if there was no usable response. */
  readonly status: number | undefined

  constructor(message: string, status?: number) {
    super(message.slice(0, MESSAGE_LENGTH_MAX))
    this.status = status
  }
}

/** A client of Kafka Connect's REST API. Every method rejects with `ConnectApiError`. */
export class ConnectApi {
  readonly #send: SendHttp
  readonly #url: string

  constructor(send: SendHttp, url: string) {
    this.#send = send
    this.#url = url
  }

  listPlugins(): Promise<readonly Fields[]> {
    return this.#get('/connector-plugins')
  }

  listConnectors(): Promise<readonly string[]> {
    return this.#get('/connectors')
  }

  async create(name: string, config: Labels, state: TargetState): Promise<void> {
    await this.#call('POST', '/connectors', JSON.stringify({ name, config, initial_state: state }))
  }

  /** Secrets in the result are masked. */
  getConfig(name: string): Promise<Labels> {
    return this.#get(`${pathOf(name)}/config`)
  }

  async putConfig(name: string, config: Labels): Promise<void> {
    await this.#call('PUT', `${pathOf(name)}/config`, JSON.stringify(config))
  }

  async delete(name: string): Promise<void> {
    await unlessStatus(404, this.#call('DELETE', pathOf(name)))
  }

  /** Returns undefined until a worker has reported on a new connector. */
  getStatus(name: string): Promise<ConnectorStatus | undefined> {
    return unlessStatus(404, this.#get(`${pathOf(name)}/status`))
  }

  /** Returns undefined if the workers do not track topics. */
  async listTopics(name: string): Promise<string[] | undefined> {
    const request = this.#get<Record<string, { topics: string[] }>>(`${pathOf(name)}/topics`)
    return (await unlessStatus(403, request))?.[name]?.topics.toSorted()
  }

  async setState(name: string, state: TargetState): Promise<void> {
    await this.#call('PUT', `${pathOf(name)}/${stateActions[state]}`)
  }

  async restart(name: string, includeTasks: boolean, onlyFailed: boolean): Promise<void> {
    await this.#call(
      'POST',
      `${pathOf(name)}/restart?includeTasks=${includeTasks}&onlyFailed=${onlyFailed}`,
    )
  }

  async restartTask(name: string, task: number): Promise<void> {
    await this.#call('POST', `${pathOf(name)}/tasks/${task}/restart`)
  }

  /** Offsets stay JSON text, because parsing would round 64-bit integers. */
  getOffsets(name: string): Promise<string> {
    return this.#call('GET', `${pathOf(name)}/offsets`)
  }

  async alterOffsets(name: string, offsets: string): Promise<void> {
    await this.#call('PATCH', `${pathOf(name)}/offsets`, offsets)
  }

  async resetOffsets(name: string): Promise<void> {
    await this.#call('DELETE', `${pathOf(name)}/offsets`)
  }

  async #get<Body>(path: string): Promise<Body> {
    const body = parseJson(await this.#call('GET', path))
    if (body === undefined)
      throw new ConnectApiError(`GET ${this.#url}${path} did not return JSON.`)
    return body as Body
  }

  async #call(method: string, path: string, body?: string): Promise<string> {
    const { status, text } = await this.#send(method, this.#url + path, body).catch(
      (error: unknown) => {
        throw new ConnectApiError(`Cannot reach the REST API at ${this.#url}: ${messageOf(error)}`)
      },
    )
    if (status < 300) return text
    const { message = text } = (parseJson(text) ?? {}) as { readonly message?: string }
    throw new ConnectApiError(`${method} ${path} returned ${status}: ${message}`, status)
  }
}

const pathOf = (name: string): string => `/connectors/${encodeURIComponent(name)}`

/** Drops null fields, as Kubernetes may do in a status. The status would otherwise differ on every comparison. */
function parseJson(text: string): unknown {
  return tryParseJson(text, (_key, value: unknown) => value ?? undefined)
}

async function unlessStatus<Value>(
  status: number,
  request: Promise<Value>,
): Promise<Value | undefined> {
  try {
    return await request
  } catch (error) {
    if (error instanceof ConnectApiError && error.status === status) return undefined
    throw error
  }
}
