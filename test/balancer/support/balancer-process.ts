import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { UserTaskInfo, UserTaskState } from '@samsa/balancer/api'
import { endProcess } from '../../support/end-process.ts'
import { eventually } from '../../support/eventually.ts'
import { programs } from '../../support/samsa-server.ts'

type Properties = Readonly<Record<string, string>>

const WAIT_MS_MAX = 120_000

/** `samsa balancer FILE` in a process of its own, on a free loopback port. */
export class BalancerProcess implements AsyncDisposable {
  /** Addresses as `host:port`, by the names `http` and `management`. They change with each start. */
  listeners: Properties = {}
  /** Everything that the processes have printed so far. */
  output = ''
  readonly #folder: string
  #child: ChildProcess | undefined

  private constructor(folder: string) {
    this.#folder = folder
  }

  /** Resolves once the API listens. Each of `files` is written to a file, whose path becomes the key's value. */
  static async start(
    properties: Properties,
    files: Readonly<Record<string, string | Uint8Array>> = {},
  ): Promise<BalancerProcess> {
    const folder = await mkdtemp(join(tmpdir(), 'samsa-balancer-'))
    const balancer = new BalancerProcess(folder)
    const lines = Object.entries({ 'webserver.http.port': '0', ...properties }).map(
      ([key, value]) => `${key}=${value}`,
    )
    for (const [key, text] of Object.entries(files)) {
      await writeFile(join(folder, key), text)
      lines.push(`${key}=${join(folder, key)}`)
    }
    await writeFile(join(folder, 'balancer.properties'), lines.join('\n'))
    await balancer.restart().catch(async (error: unknown) => {
      await balancer[Symbol.asyncDispose]()
      throw error
    })
    return balancer
  }

  /** Kills the balancer if it runs, and starts it. */
  async restart(): Promise<void> {
    await this.kill()
    const readyFile = join(this.#folder, 'ready.json')
    await rm(readyFile, { force: true })
    const argv = [
      programs.bundle,
      'balancer',
      join(this.#folder, 'balancer.properties'),
      '--ready-file',
      readyFile,
    ]
    const child = (this.#child = spawn(process.execPath, argv, {
      stdio: ['ignore', 'pipe', 'pipe'],
    }))
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (this.output += text))
    const hasStarted = (): true | undefined => {
      if (child.exitCode !== null) throw new Error(`the balancer exited:\n${this.output}`)
      return existsSync(readyFile) || undefined
    }
    await eventually('the balancer has started', hasStarted, WAIT_MS_MAX)
    this.listeners = (
      JSON.parse(await readFile(readyFile, 'utf8')) as { listeners: Properties }
    ).listeners
  }

  /** Sends one request over plain HTTP. `line` is a method and an endpoint, as in `GET state?json=true`. */
  send(line: string, init: RequestInit = {}): Promise<Response> {
    const [method = '', path] = line.split(' ')
    return fetch(`http://${this.listeners['http']}/kafkacruisecontrol/${path}`, { ...init, method })
  }

  /** Repeats a request with its `User-Task-ID` while the status is 202. */
  async follow(line: string): Promise<Response> {
    let response = await this.send(line)
    const headers = { 'User-Task-ID': response.headers.get('User-Task-ID') ?? '' }
    const poll = async (): Promise<Response | undefined> => {
      if (response.status !== 202) return response
      await response.body?.cancel()
      response = await this.send(line, { headers })
      return undefined
    }
    return eventually(`${line} has its final response`, poll, WAIT_MS_MAX)
  }

  async listTasks(): Promise<readonly UserTaskInfo[]> {
    return ((await (await this.send('GET user_tasks?json=true')).json()) as UserTaskState).userTasks
  }

  /** Resolves with all user tasks once none is active or in execution. */
  waitUntilIdle(): Promise<readonly UserTaskInfo[]> {
    const check = async () => {
      const tasks = await this.listTasks()
      return tasks.every(({ Status }) => Status.startsWith('Completed')) ? tasks : undefined
    }
    return eventually('all user tasks are completed', check, WAIT_MS_MAX)
  }

  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    if (this.#child !== undefined) await endProcess(this.#child, signal)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill()
    await rm(this.#folder, { recursive: true, force: true })
  }
}
