import type {
  BalancerState,
  ErrorResponse,
  ExecutorState,
  OptimizationResult,
  UserTaskInfo,
  UserTaskState,
} from '@samsa/balancer/api'
import { messageOf, tryParseJson } from '@samsa/base'
import type { Labels } from '../kube/objects.ts'
import type { SendHttp } from '../runtime/send-http.ts'

export interface BalancerAccess {
  /** Such as `https://my-cluster-cruise-control.kafka.svc:9090`. */
  readonly origin: string
  readonly trusted: string
  readonly username: string
  readonly password: string
}

/** A request for a proposal, without the parameter `dryrun`. */
export interface BalancerRequest {
  readonly endpoint: 'rebalance' | 'add_broker' | 'remove_broker' | 'remove_disks'
  readonly parameters: Labels
}

export interface SubmittedTask {
  readonly taskId: string
  /** Undefined if the balancer is still computing the proposal. */
  readonly result: OptimizationResult | undefined
}

const MESSAGE_LENGTH_MAX = 4000
/** Only a verbose response has the load before a proposal, and it lists every move. */
const RESPONSE_BYTES_MAX = 64 * 1024 * 1024
const ACCEPTED = 202
/** The statuses of errors that concern the request. Others, such as 401 while a password changes, pass by themselves. */
const REJECTIONS: readonly number[] = [400, 500]

export class BalancerApiError extends Error {
  override readonly name = 'BalancerApiError'
  /** True if the same request may succeed later. */
  readonly isRetriable: boolean

  constructor(message: string, isRetriable: boolean = isTransient(message)) {
    super(message.slice(0, MESSAGE_LENGTH_MAX))
    this.isRetriable = isRetriable
  }
}

/** Whether the balancer's error message says that it did nothing, and that the request can be repeated later. */
function isTransient(message: string): boolean {
  return /NotEnoughValidWindowsException|OngoingExecutionException|reached the servlet capacity/.test(
    message,
  )
}

/** Returns the error of a failed task that was fetched with its response. */
export function errorOfTask({ originalResponse = '', Outcome }: UserTaskInfo): BalancerApiError {
  const { errorMessage = Outcome } = (tryParseJson(originalResponse) ??
    {}) as Partial<ErrorResponse>
  return new BalancerApiError(errorMessage ?? "The task failed. See the balancer's log.")
}

/** A client of Cruise Control's REST API. Every method rejects with `BalancerApiError`. */
export class BalancerApi {
  readonly #send: SendHttp
  readonly #access: BalancerAccess

  constructor(send: SendHttp, access: BalancerAccess) {
    this.#send = send
    this.#access = access
  }

  propose({ endpoint, parameters }: BalancerRequest): Promise<SubmittedTask> {
    return this.#submit(endpoint, { ...parameters, dryrun: 'true' })
  }

  /** The reason becomes part of the user task's `RequestURL`. */
  execute({ endpoint, parameters }: BalancerRequest, reason: string): Promise<SubmittedTask> {
    return this.#submit(endpoint, { ...parameters, dryrun: 'false', reason })
  }

  async stopExecution(): Promise<void> {
    await this.#call('POST', 'stop_proposal_execution', {})
  }

  async describeExecutor(): Promise<ExecutorState> {
    const { body } = await this.#call('GET', 'state', { substates: 'executor' })
    return (body as BalancerState).ExecutorState!
  }

  async listTasks(): Promise<readonly UserTaskInfo[]> {
    return ((await this.#call('GET', 'user_tasks', {})).body as UserTaskState).userTasks
  }

  /** Fetches a user task with its response. Returns undefined if the balancer does not know the task. */
  async fetchTask(taskId: string): Promise<UserTaskInfo | undefined> {
    const parameters = { user_task_ids: taskId, fetch_completed_task: 'true' }
    const { body } = await this.#call('GET', 'user_tasks', parameters)
    return (body as UserTaskState).userTasks.find(({ UserTaskId }) => UserTaskId === taskId)
  }

  async #submit(endpoint: string, parameters: Labels): Promise<SubmittedTask> {
    const { status, taskId, body } = await this.#call('POST', endpoint, parameters)
    if (typeof taskId !== 'string') {
      throw new BalancerApiError(`The response to ${endpoint} has no User-Task-ID header.`)
    }
    return { taskId, result: status === ACCEPTED ? undefined : (body as OptimizationResult) }
  }

  async #call(method: string, endpoint: string, parameters: Labels) {
    const { origin, trusted, username, password } = this.#access
    const query = Object.entries({ json: 'true', ...parameters })
      .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
      .join('&')
    const { status, headers, text } = await this.#send(
      method,
      `${origin}/kafkacruisecontrol/${endpoint}?${query}`,
      undefined,
      {
        headers: { authorization: `Basic ${btoa(`${username}:${password}`)}` },
        trusted,
        responseBytesMax: RESPONSE_BYTES_MAX,
      },
    ).catch((error: unknown) => {
      const message = `The operator cannot reach the balancer at ${origin}: ${messageOf(error)}.`
      throw new BalancerApiError(message, true)
    })
    const body = tryParseJson(text) ?? undefined
    if (status <= ACCEPTED && body !== undefined) {
      return { status, taskId: headers?.['user-task-id'], body }
    }
    const message = (body as Partial<ErrorResponse> | undefined)?.errorMessage
    if (message !== undefined && REJECTIONS.includes(status)) throw new BalancerApiError(message)
    throw new BalancerApiError(
      `The balancer at ${origin} responded to ${endpoint} with status ${status}. ${message ?? ''}`.trim(),
      true,
    )
  }
}
