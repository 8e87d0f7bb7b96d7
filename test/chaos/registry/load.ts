/** Clients that register, delete and register again at random instances, and keep what was acknowledged. */
import { setTimeout } from 'node:timers/promises'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import { WAIT_MS_MAX } from '../support/cluster-campaign.ts'

const CLIENTS = 6
const SHARED_SUBJECTS = 40
const RETRY_MS = 50

export interface Registration {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly schema: string
  /** `unknown` after a deletion was sent for a subject whose failed requests may take effect in any order. */
  state: 'live' | 'soft-deleted' | 'deleted' | 'unknown'
  /** Whether a permanent deletion was sent. */
  mayBeGone: boolean
}

interface Client {
  readonly name: string
  readonly urls: readonly string[]
  readonly random: SeededRandom
}

interface Response {
  /** 0 if the instance did not respond. */
  readonly status: number
  readonly body: unknown
}

export async function send(url: string, request: string, body?: object): Promise<Response> {
  const [method, path] = request.split(' ') as [string, string]
  try {
    const response = await fetch(url + path, {
      method,
      headers: { 'content-type': 'application/json' },
      body: body === undefined ? null : JSON.stringify(body),
    })
    return { status: response.status, body: await response.json() }
  } catch (error) {
    return { status: 0, body: String(error) }
  }
}

export const isUnavailable = ({ status }: Response): boolean => status === 0 || status >= 500

const pickUrl = ({ urls, random }: Client): string => urls[random.integer(urls.length)]!

const schemaOf = (name: string): string => JSON.stringify({ type: 'fixed', name, size: 1 })

export class RegistryLoad {
  readonly registrations: Registration[] = []
  readonly violations: string[] = []
  readonly counts = { repeated: 0, softDeletions: 0, permanentDeletions: 0, failedRequests: 0 }
  readonly #clients: Promise<unknown>
  /** The subjects for which a request has failed. */
  readonly #uncertain = new Set<string>()
  #isStopped = false

  constructor(urls: readonly string[], seed: number) {
    const run = (at: number): Promise<unknown> =>
      this.#run({ name: `c${at}`, urls, random: new SeededRandom(seed * CLIENTS + at) }).catch(
        (error: unknown) => this.violations.push(String(error)),
      )
    this.#clients = Promise.all(Array.from({ length: CLIENTS }, (_, at) => run(at)))
  }

  /** Registers a few new schemas as a further client. */
  async registerAt(urls: readonly string[]): Promise<void> {
    const client = { name: `extra${this.registrations.length}`, urls, random: new SeededRandom(1) }
    for (let at = 0; at < 5; at++) await this.#register(client, 'shared0', `${client.name}_${at}`)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#clients
  }

  async #run(client: Client): Promise<void> {
    for (let step = 0; !this.#isStopped; step++) {
      const name = `${client.name}_${step}`
      const shared = `shared${client.random.integer(SHARED_SUBJECTS)}`
      const kind = client.random.integer(4)
      if (kind === 0) await this.#runLifecycle(client, name)
      // Clients that are here at the same time race for the same schema.
      else if (kind === 1)
        await this.#register(client, shared, `r${this.registrations.length >> 3}`)
      else await this.#register(client, shared, name)
    }
  }

  /** Deleting the newest ID permanently tempts the next writer to assign it again. */
  async #runLifecycle(client: Client, subject: string): Promise<void> {
    const first = await this.#register(client, subject, subject)
    await this.#delete(client, [first], false)
    const second = await this.#register(client, subject, subject)
    this.counts.repeated++
    if (second.id !== first.id || second.version === first.version)
      this.violations.push(`registered again: ${JSON.stringify([first, second])}`)
    if (this.#uncertain.has(subject)) second.state = 'unknown'
    if (client.random.integer(2) === 0) return
    await this.#delete(client, [second], false)
    await this.#delete(client, [first, second], true)
    if (client.random.integer(2) === 0) return
    await this.#register(client, `${subject}_again`, subject)
    this.counts.repeated++
  }

  async #register(client: Client, subject: string, name: string): Promise<Registration> {
    const schema = schemaOf(name)
    const body = await this.#change(client, subject, `POST /subjects/${subject}/versions`, {
      schema,
    })
    const { id, version } = body as Registration
    const added: Registration = { subject, version, id, schema, state: 'live', mayBeGone: false }
    this.registrations.push(added)
    const read = await send(pickUrl(client), `GET /schemas/ids/${id}`)
    if (!isUnavailable(read) && (read.body as Registration).schema !== schema)
      this.violations.push(`ID ${id} of ${schema} was at once read as ${JSON.stringify(read.body)}`)
    return added
  }

  async #delete(
    client: Client,
    targets: readonly Registration[],
    isPermanent: boolean,
  ): Promise<void> {
    const { subject } = targets[0]!
    for (const target of targets) [target.state, target.mayBeGone] = ['unknown', isPermanent]
    await this.#change(client, subject, `DELETE /subjects/${subject}?permanent=${isPermanent}`)
    this.counts[isPermanent ? 'permanentDeletions' : 'softDeletions']++
    if (this.#uncertain.has(subject)) return
    for (const target of targets) target.state = isPermanent ? 'deleted' : 'soft-deleted'
  }

  /** Repeats a request until an instance has decided it. */
  async #change(client: Client, subject: string, request: string, body?: object): Promise<unknown> {
    const deadlineMs = performance.now() + WAIT_MS_MAX
    for (;;) {
      const response = await send(pickUrl(client), request, body)
      const mayBeDone = this.#uncertain.has(subject) && request.startsWith('DELETE')
      if (response.status === 200 || (response.status === 404 && mayBeDone)) return response.body
      if (!isUnavailable(response) || performance.now() > deadlineMs)
        throw new Error(`${request} returned ${JSON.stringify(response)}`)
      this.#uncertain.add(subject)
      this.counts.failedRequests++
      await setTimeout(RETRY_MS)
    }
  }
}
