import { createHash } from 'node:crypto'
import { isObject } from '@samsa/base'
import type { HttpResponse } from '@samsa/service/http'
import type { ErrorResponse } from '../api/index.ts'
import { BalancerError, explainError } from '../balancer-error.ts'
import { type ApiUser, roles } from '../config/users.ts'
import type { BalancerCore } from '../core/balancer-core.ts'
import type { TaskResponse } from '../core/history.ts'
import { outlineText } from '../views/text.ts'
import { controlEndpoints } from './control-endpoints.ts'
import { type Call, type Endpoint, render, type TaskWork } from './endpoint.ts'
import { moveEndpoints } from './move-endpoints.ts'
import { badRequest, Parameters } from './parameters.ts'
import { readEndpoints } from './read-endpoints.ts'
import { unsupportedEndpoints, unsupportedParameters } from './unsupported.table.ts'
import { type TaskResult, UserTasks } from './user-tasks.ts'

export interface ApiRequest {
  readonly endpoint: Endpoint
  /** The request's URL-encoded parameters: the query string, followed by the body if that is a form. */
  readonly forms: readonly string[]
  readonly body?: unknown
  readonly taskId?: string | undefined
  readonly cookies?: string | undefined
  readonly user?: ApiUser | undefined
  readonly client: string
  /** Whether the client is no longer waiting for the response. */
  readonly isAborted?: () => boolean
}

export const endpoints: readonly Endpoint[] = [
  ...readEndpoints,
  ...moveEndpoints,
  ...controlEndpoints,
  ...Object.entries(unsupportedEndpoints).map(([name, [method, reason]]): Endpoint => ({
    name,
    method,
    role: 'VIEWER',
    parameters: undefined,
    respond() {
      throw badRequest(`${name} is not supported: ${reason}.`)
    },
  })),
]

const commonParameters = ['json', 'reason', 'doas', 'get_response_schema']
const URL_LENGTH_MAX = 2000
/**
 * Cruise Control's client polls until a response is final. Whether it treats every HTTP status except 202 as final
 * depends on the server's version, which it reads from this header.
 */
const VERSION_HEADER = { 'Cruise-Control-Version': '2.5.0' }

export function httpResponseOf(
  { status, isJson, body }: TaskResponse,
  headers: Readonly<Record<string, string>> = {},
): HttpResponse {
  return {
    status,
    body,
    contentType: `${isJson ? 'application/json' : 'text/plain'}; charset=utf-8`,
    headers: {
      ...VERSION_HEADER,
      'Cache-Control': 'no-store',
      'X-Content-Type-Options': 'nosniff',
      'Access-Control-Expose-Headers': 'User-Task-ID',
      ...headers,
    },
  }
}

export function errorResultOf(error: BalancerError, isJson: boolean): TaskResult {
  const { exception, message, status } = error
  const stackTrace = `${exception}: ${message}`
  const errorMessage = status === 500 ? stackTrace : message
  const json: ErrorResponse = { version: 1, errorMessage, stackTrace }
  return {
    status,
    isJson,
    body: isJson ? JSON.stringify(json) : `${errorMessage}\n`,
    problem: message,
  }
}

/** Implements Cruise Control's REST API on plain request and response objects, independently of the HTTP server. */
export class BalancerApi {
  /** The number of requests that each endpoint has received, for the metrics. */
  readonly requestCounts: Map<string, number> = new Map()
  readonly #core: BalancerCore
  readonly #tasks: UserTasks

  constructor(core: BalancerCore) {
    this.#core = core
    this.#tasks = new UserTasks(core.config.tasks, core.clock, core.history)
  }

  /** Handles a REST request. It never rejects, because every error becomes an error response. */
  async handle(request: ApiRequest): Promise<HttpResponse> {
    const { endpoint, body, client, user } = request
    const parameters = new Parameters(...request.forms)
    this.requestCounts.set(endpoint.name, (this.requestCounts.get(endpoint.name) ?? 0) + 1)
    try {
      validate(request, parameters)
      const call = { core: this.#core, tasks: this.#tasks, parameters, body, user, client }
      if ('prepare' in endpoint)
        return await this.#runTask(request, call, () => endpoint.prepare(call))
      return httpResponseOf(render(await endpoint.respond(call), parameters.wantsJson))
    } catch (error) {
      return httpResponseOf(errorResultOf(this.explain(error), parameters.wantsJson))
    }
  }

  /** Converts an error for the client. An unexpected one is logged, and reported only as an internal error. */
  explain(error: unknown): BalancerError {
    const known = explainError(error)
    if (known === undefined) this.#core.logger.log('error', 'request failed', { error })
    return (
      known ?? new BalancerError('other', "An internal error occurred. See the balancer's log.")
    )
  }

  async #runTask(request: ApiRequest, call: Call, prepare: () => TaskWork): Promise<HttpResponse> {
    const { endpoint, client, user } = request
    const body = endpoint.name === 'topic_configuration' ? request.body : undefined
    const { parameters } = call
    const { clock, config } = this.#core
    const identity = JSON.stringify([endpoint.name, parameters.canonicalText, body, user?.name])
    const requestKey = createHash('sha256').update(identity).digest('hex').slice(0, 24)
    // A cookie holds the ID of the user task to poll. Its name includes a hash of the request, so that different
    // requests from one HTTP session do not overwrite each other's task ID.
    const cookie = `samsa-task-${requestKey}`
    const session = new RegExp(`(?:^|; *)${cookie}=([\\w-]+)`).exec(request.cookies ?? '')?.[1]
    const givenId = request.taskId ?? session
    // A repeated request receives the result of the earlier one if the client has not fetched it yet. A dry run's
    // proposal has a separate age limit for this, because Strimzi's operator may take minutes to repeat its request.
    const mayBeOld =
      moveEndpoints.includes(endpoint) &&
      parameters.flag('dryrun', true) &&
      !parameters.flag('ignore_proposal_cache')
    if (givenId !== undefined) await this.#core.waitForState()
    let id =
      givenId === undefined ? undefined : this.#findPolled(givenId, requestKey, call, endpoint)
    id ??= this.#tasks.findAwaited(
      requestKey,
      mayBeOld ? config.tasks.proposalMsMax : config.tasks.sessionMs,
    )
    if (id === undefined) {
      const work = prepare()
      const hint = hintFor(endpoint, parameters)
      id = this.#core.createId()
      const url =
        `${endpoint.method} /${endpoint.name}?${request.forms.filter(Boolean).join('&')}`.slice(
          0,
          URL_LENGTH_MAX,
        )
      this.#tasks.start(
        { id, endpoint: endpoint.name, requestKey, url, client, startMs: clock.wallMs() },
        (task) =>
          work(task)
            .then((view) =>
              render({ ...view, text: () => view.text() + hint }, parameters.wantsJson),
            )
            .catch((error: unknown) => errorResultOf(this.explain(error), parameters.wantsJson)),
      )
    }
    const response = await this.#tasks.waitFor(id)
    const headers = (seconds: number) => ({
      'User-Task-ID': id,
      ...((seconds > 0 || session !== undefined) && {
        'Set-Cookie': `${cookie}=${id}; Max-Age=${seconds}; Path=/; HttpOnly; SameSite=Strict`,
      }),
    })
    if (response !== undefined) {
      if (request.isAborted?.() !== true) this.#tasks.markDelivered(id)
      return httpResponseOf(response, headers(0))
    }
    const progress = this.#tasks.progressOf(id)
    const view = {
      json: () => progress,
      text: () =>
        `Task ${id} is in progress. Repeat the request.\n${outlineText(progress.progress[0]!.operationProgress)}`,
    }
    return httpResponseOf(
      { ...render(view, parameters.wantsJson), status: 202 },
      headers(Math.ceil(config.tasks.sessionMs / 1000)),
    )
  }

  /** Finds the task that a client polls. Returns undefined if it is unknown but the request is safe to run again. */
  #findPolled(
    id: string,
    requestKey: string,
    { parameters }: Call,
    endpoint: Endpoint,
  ): string | undefined {
    const task = this.#tasks.find(id)
    // Strimzi's operator polls a task by its ID, without repeating the original request's parameters.
    const isBare = parameters.names.every((name) => name === 'json')
    if (task === undefined) {
      if (parameters.flag('dryrun', true) && !(isBare && endpoint.method === 'POST'))
        return undefined
      throw badRequest(
        `User task ${id} is unknown. Check user_tasks and state, and repeat the request without its User-Task-ID or cookie.`,
      )
    }
    if (task.requestKey === requestKey || (isBare && task.endpoint === endpoint.name))
      return task.id
    throw badRequest(`User task ${id} belongs to another request: ${task.url}`)
  }
}

/** The last line of a plain-text proposal, which says whether it was a dry run or is being executed. */
function hintFor(endpoint: Endpoint, parameters: Parameters): string {
  if (endpoint.method !== 'POST') return ''
  return parameters.flag('dryrun', true)
    ? '\nThis was a dry run. To execute, repeat the request with dryrun=false.\n'
    : '\nThe execution has started. state shows its progress, and user_tasks its outcome.\n'
}

function validate({ endpoint, user, body }: ApiRequest, parameters: Parameters): void {
  const { name, role } = endpoint
  if (user !== undefined && !user.roles.some((own) => roles.indexOf(own) >= roles.indexOf(role))) {
    throw new BalancerError(
      'forbidden',
      `${name} needs the role ${role}, which ${user.name} does not have.`,
    )
  }
  if (endpoint.parameters === undefined) return
  parameters.ensureOnly([...commonParameters, ...endpoint.parameters])
  parameters.flag('json')
  for (const [parameter, [accepted, reason]] of Object.entries(unsupportedParameters)) {
    const value = parameters.text(parameter)?.toLowerCase() ?? accepted
    if (value !== accepted) throw badRequest(`${parameter} is not supported: ${reason}.`)
  }
  // The Cruise Control UI posts its HTTP client's options, such as `withCredentials`, as the body. Ignore such a body.
  const isEmpty =
    isObject(body) && Object.keys(body).every((key) => ['withCredentials', 'headers'].includes(key))
  if (body !== undefined && name !== 'topic_configuration' && !isEmpty) {
    throw badRequest(`${name} takes no JSON body. Send the parameters in the query or as a form.`)
  }
}
