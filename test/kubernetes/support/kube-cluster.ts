import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { networkInterfaces, tmpdir } from 'node:os'
import { join } from 'node:path'
import { SAMSA_VERSION } from '@samsa/base'
import { eventually } from '../../support/eventually.ts'
import { runProgram, runSamsa } from './run-program.ts'
import { openVolumes, renewLeases } from './upkeep.ts'

const kit = process.env['SAMSA_KUBE_KIT']
/**
 * The directory of an existing Kubernetes cluster to reuse. Tests with simulated Kubernetes nodes never reuse it:
 * they delete the CRDs, which would delete all its Kafka clusters.
 */
const runningDirectory = process.env['SAMSA_KUBE_DIR']
const givenImage = process.env['SAMSA_KUBE_IMAGE']

/** The Samsa image for real Kubernetes nodes: SAMSA_KUBE_IMAGE if set, or else one built from the sources. */
export const image: string = givenImage ?? `samsa:${SAMSA_VERSION}-test`

export interface ClusterNeeds {
  /**
   * The kind of Kubernetes nodes. On simulated nodes, pods become ready without running anything. Real nodes need
   * root and a Docker daemon.
   */
  readonly nodes: 'simulated' | 'real'
  /** The number of Kubernetes nodes. Default: three simulated nodes or one real node. */
  readonly count?: number
}

/** The JSON description of a test Kubernetes cluster, as printed by the script in SAMSA_KUBE_KIT. */
interface Report {
  readonly dir: string
  readonly kubeconfig: string
  /** The real Kubernetes nodes. Empty if the nodes are simulated. */
  readonly nodes: readonly { readonly name: string; readonly ip: string }[]
  readonly with: string
}

/**
 * Returns why a Kubernetes cluster with these requirements cannot be provided on this machine, or undefined if it
 * can.
 */
export async function whyNoCluster({ nodes }: ClusterNeeds): Promise<string | undefined> {
  if (kit === undefined) return 'SAMSA_KUBE_KIT is not set'
  if (nodes === 'real' && process.getuid?.() !== 0) return 'real nodes need root'
  if (nodes === 'simulated' || runningDirectory === undefined) return undefined
  const parts = (await reportOf('status', runningDirectory)).with.split(',')
  return parts.includes('node') ? undefined : 'the cluster in SAMSA_KUBE_DIR has no real nodes'
}

function kube(command: string, directory: string, ...args: readonly string[]): Promise<string> {
  return runProgram(join(kit!, 'kube'), [command, '--dir', directory, ...args])
}

async function reportOf(...args: Parameters<typeof kube>): Promise<Report> {
  return JSON.parse(await kube(...args)) as Report
}

/**
 * A Kubernetes cluster run by the SAMSA_KUBE_KIT script: a new one or, for real nodes, the existing one in
 * SAMSA_KUBE_DIR.
 */
export class KubeCluster {
  readonly kubeconfig: string
  /** The real Kubernetes nodes. Empty if the nodes are simulated. */
  readonly nodes: Report['nodes']
  readonly #directory: string
  readonly #namespaces: string[] = []
  readonly #endUpkeep: () => void

  private constructor({ dir, kubeconfig, nodes }: Report) {
    this.kubeconfig = kubeconfig
    this.nodes = nodes
    this.#directory = dir
    this.#endUpkeep =
      nodes.length > 0 ? openVolumes(join(dir, 'volumes')) : renewLeases(this.kubectl.bind(this))
  }

  static async start({ nodes, count }: ClusterNeeds): Promise<KubeCluster> {
    if (nodes === 'real' && givenImage === undefined) {
      await runProgram('docker', ['build', '--file', 'docker/Dockerfile', '--tag', image, '.'])
    }
    const parts =
      nodes === 'real'
        ? ['--with', 'node,controllers,scheduler', '--nodes', `${count ?? 1}`]
        : ['--with', 'controllers,scheduler,kwok', '--fake-nodes', `${count ?? 3}`]
    const running = nodes === 'real' ? runningDirectory : undefined
    const directory = running ?? (await mkdtemp(join(tmpdir(), 'samsa-kube-')))
    try {
      const report = await (running === undefined
        ? reportOf('start', directory, ...parts)
        : reportOf('status', directory))
      if (nodes === 'real') await kube('load', directory, image)
      return new KubeCluster({ ...report, dir: directory })
    } catch (error) {
      // Ignore a failure to stop the cluster, so that it does not hide the startup error.
      await end(directory).catch(() => {})
      throw error
    }
  }

  kubectl(args: readonly string[], input?: string): Promise<string> {
    const cache = ['--cache-dir', join(this.#directory, 'kubectl-cache')]
    return runProgram('kubectl', ['--kubeconfig', this.kubeconfig, ...cache, ...args], input)
  }

  /** Runs `kubectl get` with `args` and parses its JSON output. */
  async get<Of>(...args: readonly string[]): Promise<Of> {
    return JSON.parse(await this.kubectl(['get', ...args, '--output', 'json'])) as Of
  }

  /** Runs `samsa operator install --apply` with these additional options. */
  async install(...options: readonly string[]): Promise<void> {
    const target = ['--apply', '--kubeconfig', this.kubeconfig]
    await runSamsa(['operator', 'install', ...target, '--image', image, ...options])
  }

  /** Installs only the CRDs, for an operator that runs outside the cluster. */
  async installCrds(): Promise<void> {
    const chosen = ['--selector', 'strimzi.io/crd-install=true']
    const all = await runSamsa(['operator', 'install'])
    await this.kubectl(['apply', '--server-side', '--force-conflicts', ...chosen, '-f', '-'], all)
    await eventually('the CRDs are served', async () => {
      const kinds =
        'kafkas,kafkanodepools,kafkatopics,kafkausers,kafkabridges,kafkaconnects,kafkaconnectors,kafkamirrormaker2s,kafkarebalances,strimzipodsets,kafkaschemaregistries,kafkaconsoles,kafkabackups'
      return this.kubectl(['get', kinds]).catch(() => undefined)
    })
  }

  /** Creates a Kubernetes namespace that enforces the "restricted" Pod Security Standard. `stop` deletes it. */
  async newNamespace(prefix: string): Promise<string> {
    const name = `${prefix}-${randomBytes(3).toString('hex')}`
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' }
    await this.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } })
    this.#namespaces.push(name)
    return name
  }

  async apply(...items: readonly object[]): Promise<void> {
    const list = { apiVersion: 'v1', kind: 'List', items }
    await this.kubectl(['apply', '-f', '-'], JSON.stringify(list))
  }

  /**
   * Spawns a local program that can resolve the cluster's DNS names. Requires real nodes. The child's PID is that
   * of the program itself.
   */
  spawn(...command: readonly string[]): ChildProcess {
    const args = ['run', '--dir', this.#directory, '--', ...command]
    return spawn(join(kit!, 'kube'), args, { stdio: ['ignore', 'inherit', 'inherit'] })
  }

  /** Like `spawn`, but waits for the program and returns its output. */
  run(...command: readonly string[]): Promise<string> {
    return kube('run', this.#directory, '--', ...command)
  }

  /** Returns this machine's address in the private network of the real nodes. */
  hostAddress(): string {
    const network = this.nodes[0]!.ip.replace(/\d+$/, '')
    return Object.values(networkInterfaces())
      .flatMap((list) => list ?? [])
      .find(({ address }) => address.startsWith(network))!.address
  }

  async stop(): Promise<void> {
    this.#endUpkeep()
    if (this.#directory === runningDirectory && this.#namespaces.length > 0) {
      await this.kubectl(['delete', 'namespace', '--timeout', '3m', ...this.#namespaces])
    }
    await end(this.#directory)
  }
}

/** Stops and deletes the cluster, unless it was already running before the tests. */
async function end(directory: string): Promise<void> {
  if (directory === runningDirectory) return
  await kube('stop', directory)
  await rm(directory, { recursive: true, force: true })
}
