import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { startApiProxy } from './api-proxy.ts'
import { image, type KubeCluster } from './kube-cluster.ts'

const samsa = fileURLToPath(new URL('../../../packages/cli/bin/samsa.mjs', import.meta.url))

export type CallKind = 'read' | 'write'

/** Runs `samsa operator run` locally, behind a proxy that counts its API calls. Restarts it after each kill. */
export class OperatorProcess {
  /** The number of Kubernetes API calls that the operator has made, summed over all its restarts. */
  readonly calls: Record<CallKind, number> = { read: 0, write: 0 }
  /**
   * Time of the operator's last Kubernetes API call, from `performance.now()`. Infinite while the operator is
   * starting.
   */
  lastCallMs: number = Infinity
  /** The Kubernetes API calls before which the operator gets SIGKILL. For example, `write 17` is its 17th write. */
  readonly fatalCalls: Set<`${CallKind} ${number}`> = new Set()
  /** The HTTP method and path of each Kubernetes API call at which the operator was killed. */
  readonly deaths: string[] = []
  #child: ChildProcess | undefined
  #isStopping = false
  #cleanUp = (): Promise<void> => Promise.resolve()

  static async start(cluster: KubeCluster, namespace: string): Promise<OperatorProcess> {
    const operator = new OperatorProcess()
    const directory = await mkdtemp(join(tmpdir(), 'samsa-operator-'))
    const kubeconfig = join(directory, 'kubeconfig')
    const closeProxy = await startApiProxy(
      await cluster.installRoles(namespace),
      kubeconfig,
      (call) => operator.#admits(call),
    )
    operator.#cleanUp = () => {
      closeProxy()
      return rm(directory, { recursive: true })
    }
    const options = { namespace, image, kubeconfig, 'http-address': '127.0.0.1:0' }
    const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`)
    operator.#keepRunning(() =>
      cluster.spawn(process.execPath, samsa, 'operator', 'run', '--log-level=warn', ...args),
    )
    return operator
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    if (this.#child?.kill('SIGKILL') === true) await once(this.#child, 'exit')
    await this.#cleanUp()
  }

  #keepRunning(spawn: () => ChildProcess): void {
    const child = spawn().once('exit', () => {
      if (child.killed && !this.#isStopping) this.#keepRunning(spawn)
    })
    this.#child = child
  }

  #admits({ method, url = '' }: IncomingMessage): boolean {
    if (this.#child!.killed) return false
    this.lastCallMs = performance.now()
    const kind = method === 'GET' || url.includes('dryRun=') ? 'read' : 'write'
    if (!this.fatalCalls.delete(`${kind} ${++this.calls[kind]}`)) return true
    this.deaths.push(`${method} ${url.split('?')[0]}`)
    this.lastCallMs = Infinity
    this.#child!.kill('SIGKILL')
    return false
  }
}
