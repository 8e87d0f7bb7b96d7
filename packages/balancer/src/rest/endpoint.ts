import type { ApiRole, ApiUser } from '../config/users.ts'
import type { BalancerCore } from '../core/balancer-core.ts'
import type { TaskResponse } from '../core/history.ts'
import type { View } from '../views/text.ts'
import type { Parameters } from './parameters.ts'
import type { RunningTask, UserTasks } from './user-tasks.ts'

export interface Call {
  readonly core: BalancerCore
  readonly tasks: UserTasks
  readonly parameters: Parameters
  /** The request's parsed JSON body, if it has one. */
  readonly body: unknown
  /** The authenticated user, or undefined if the REST API needs no login. */
  readonly user: ApiUser | undefined
  readonly client: string
}

/** An endpoint's long-running work, such as computing a proposal. It runs as a user task, which the client polls. */
export type TaskWork = (task: RunningTask) => Promise<View>

/** One of Cruise Control's endpoints. `prepare` and `respond` throw `BalancerError` for a bad parameter. */
export type Endpoint = {
  readonly name: string
  readonly method: 'GET' | 'POST'
  readonly role: ApiRole
  /** The parameters that the endpoint accepts besides the common ones. Undefined for an unsupported endpoint. */
  readonly parameters: readonly string[] | undefined
} & ({ prepare(call: Call): TaskWork } | { respond(call: Call): View | Promise<View> })

export function render(view: View, isJson: boolean): TaskResponse {
  return { status: 200, isJson, body: isJson ? JSON.stringify(view.json()) : view.text() }
}

export const names = (text: string): readonly string[] => text.trim().split(/\s+/)

/** Returns the request's `reason` parameter, with the client's address and the current time appended. */
export function reasonOf({ client, core, parameters }: Call): string {
  return core.stampReason(parameters.text('reason')?.slice(0, 500) ?? 'No reason provided', client)
}
