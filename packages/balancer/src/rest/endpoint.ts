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
  /** The JSON body, if there is one. */
  readonly body: unknown
  /** Undefined if the API needs no login. */
  readonly user: ApiUser | undefined
  readonly client: string
}

/** Work that may outlast a request, and therefore becomes a user task. */
export type TaskWork = (task: RunningTask) => Promise<View>

/** One of Cruise Control's endpoints. `prepare` and `respond` throw `BalancerError` for a bad parameter. */
export type Endpoint = {
  readonly name: string
  readonly method: 'GET' | 'POST'
  readonly role: ApiRole
  /** The parameters besides those that every endpoint has. Undefined if it refuses every request. */
  readonly parameters: readonly string[] | undefined
} & ({ prepare(call: Call): TaskWork } | { respond(call: Call): View | Promise<View> })

export function render(view: View, isJson: boolean): TaskResponse {
  return { status: 200, isJson, body: isJson ? JSON.stringify(view.json()) : view.text() }
}

/** Splits a list of names at its white space. */
export const names = (text: string): readonly string[] => text.trim().split(/\s+/)

/** The request's reason with its client and time. */
export function reasonOf({ client, core, parameters }: Call): string {
  return core.stampReason(parameters.text('reason')?.slice(0, 500) ?? 'No reason provided', client)
}
