import type { UserTaskInfo, UserTaskState } from '@samsa/balancer/api'
import { eventually } from '../../support/eventually.ts'
import { type ServiceOptions, ServiceProcess } from '../../support/service-process.ts'

type Properties = Readonly<Record<string, string>>

const WAIT_MS_MAX = 120_000

/** Runs `samsa balancer FILE` on a free loopback port. */
export function spawnBalancer(
  properties: Properties,
  files: ServiceOptions['files'] = {},
): Promise<ServiceProcess> {
  return ServiceProcess.start(['balancer'], {
    properties: { 'webserver.http.port': '0', ...properties },
    files,
  })
}

/** Sends one request over plain HTTP. `line` is a method and an endpoint, as in `GET state?json=true`. */
export function callBalancer(
  balancer: ServiceProcess,
  line: string,
  init: RequestInit = {},
): Promise<Response> {
  const [method = '', path] = line.split(' ')
  return fetch(`${balancer.url}/kafkacruisecontrol/${path}`, { ...init, method })
}

/** Repeats a request with its `User-Task-ID` while the status is 202. */
export async function followTask(balancer: ServiceProcess, line: string): Promise<Response> {
  let response = await callBalancer(balancer, line)
  const headers = { 'User-Task-ID': response.headers.get('User-Task-ID') ?? '' }
  const poll = async (): Promise<Response | undefined> => {
    if (response.status !== 202) return response
    await response.body?.cancel()
    response = await callBalancer(balancer, line, { headers })
    return undefined
  }
  return eventually(`${line} has its final response`, poll, WAIT_MS_MAX)
}

export async function listTasks(balancer: ServiceProcess): Promise<readonly UserTaskInfo[]> {
  return (
    (await (await callBalancer(balancer, 'GET user_tasks?json=true')).json()) as UserTaskState
  ).userTasks
}

/** Resolves with all user tasks once none is active or in execution. */
export function waitUntilIdle(balancer: ServiceProcess): Promise<readonly UserTaskInfo[]> {
  const check = async () => {
    const tasks = await listTasks(balancer)
    return tasks.every(({ Status }) => Status.startsWith('Completed')) ? tasks : undefined
  }
  return eventually('all user tasks are completed', check, WAIT_MS_MAX)
}
