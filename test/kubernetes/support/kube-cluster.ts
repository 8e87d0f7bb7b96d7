import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { SAMSA_VERSION } from '@samsa/base'
import { installationOf, manifestsText } from '@samsa/operator/install'
import { inject } from 'vitest'
import { installContainerRuntime } from '../../peers/docker/programs.ts'
import { installKubernetesServers } from '../../peers/kubernetes/install.ts'
import {
  type Cluster,
  type RealCluster,
  startRealCluster,
  startSimulatedCluster,
} from '../../peers/kubernetes/start-cluster.ts'
import { eventually } from '../../support/eventually.ts'
import { openVolumes } from './open-volumes.ts'
import { runProgram, runSamsa } from './run-program.ts'
import { addToolsToPath } from './tools.ts'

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

/** Installs what a Kubernetes cluster needs. Returns why this machine cannot provide one, if so. */
export async function whyNoCluster({ nodes }: ClusterNeeds): Promise<string | undefined> {
  if (nodes === 'real') {
    const reason = process.getuid?.() === 0 ? inject('whyNoDocker') : 'real nodes need root'
    if (reason !== undefined) return reason
  }
  try {
    await installKubernetesServers()
    if (nodes === 'real') await installContainerRuntime()
  } catch (error) {
    return (error as Error).message
  }
  return addToolsToPath()
}

/** A Kubernetes cluster of test/peers, with the steps that the operator's tests share. */
export class KubeCluster {
  readonly kubeconfig: string
  readonly #peer: Cluster
  readonly #real: RealCluster | undefined
  readonly #stopOpeningVolumes: (() => void) | undefined

  private constructor(peer: Cluster | RealCluster) {
    this.kubeconfig = peer.kubeconfig
    this.#peer = peer
    this.#real = 'nodes' in peer ? peer : undefined
    this.#stopOpeningVolumes = this.#real && openVolumes(this.#real.volumes)
  }

  static async start({ nodes, count }: ClusterNeeds): Promise<KubeCluster> {
    if (nodes === 'simulated') return new KubeCluster(await startSimulatedCluster(count ?? 3))
    if (givenImage === undefined)
      await runProgram('docker', ['build', '--file', 'docker/Dockerfile', '--tag', image, '.'])
    return new KubeCluster(await startRealCluster(count ?? 1, image))
  }

  /** The Kubernetes nodes. Requires real nodes. */
  get nodes(): RealCluster['nodes'] {
    return this.#real!.nodes
  }

  kubectl(args: readonly string[], input?: string): Promise<string> {
    const cache = ['--cache-dir', join(this.#peer.directory, 'kubectl-cache')]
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

  /**
   * Installs the operator's service account and roles in a namespace, for an operator that runs outside the cluster.
   * Returns the path of a kubeconfig with only their rights.
   */
  async installRoles(namespace: string): Promise<string> {
    await this.#installKinds(namespace, /^ServiceAccount$|Role/)
    return this.writeOperatorKubeconfig(namespace)
  }

  /** Writes a kubeconfig with a token of the operator's service account in `namespace`, and returns its path. */
  async writeOperatorKubeconfig(namespace: string): Promise<string> {
    const token = await this.kubectl([
      'create',
      'token',
      'samsa-cluster-operator',
      '-n',
      namespace,
      '--duration=3h',
    ])
    const view = await this.kubectl(['config', 'view', '--flatten', '--minify', '-o', 'json'])
    const config = JSON.parse(view) as { users: { name: string }[] }
    const users = config.users.map(({ name }) => ({ name, user: { token: token.trim() } }))
    const path = `${this.kubeconfig}-${namespace}`
    await writeFile(path, JSON.stringify({ ...config, users }), { mode: 0o600 })
    return path
  }

  /** Installs only the CRDs, for an operator that runs outside the cluster. */
  async installCrds(): Promise<void> {
    await this.#installKinds('default', /^CustomResourceDefinition$/)
    await eventually('the CRDs are served', async () => {
      const kinds =
        'kafkas,kafkanodepools,kafkatopics,kafkausers,kafkabridges,kafkaconnects,kafkaconnectors,kafkamirrormaker2s,kafkarebalances,strimzipodsets,kafkaschemaregistries,kafkaconsoles,kafkabackups,kafkarestores'
      return this.kubectl(['get', kinds]).catch(() => undefined)
    })
  }

  async #installKinds(namespace: string, kinds: RegExp): Promise<void> {
    const all = installationOf({ namespace, watch: undefined, image }).map(({ object }) => object)
    const text = manifestsText(all.filter(({ kind }) => kinds.test(kind)))
    await this.kubectl(['apply', '--server-side', '--force-conflicts', '-f', '-'], text)
  }

  /** Creates a Kubernetes namespace that enforces the "restricted" Pod Security Standard. */
  async newNamespace(prefix: string): Promise<string> {
    const name = `${prefix}-${randomBytes(3).toString('hex')}`
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' }
    await this.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } })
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
    return spawn(...this.#real!.withClusterDns(command), {
      stdio: ['ignore', 'inherit', 'inherit'],
    })
  }

  /** Like `spawn`, but waits for the program and returns its output. */
  run(...command: readonly string[]): Promise<string> {
    return runProgram(...this.#real!.withClusterDns(command))
  }

  /** Returns this machine's address in the private network of the real nodes. */
  hostAddress(): string {
    return this.#real!.hostAddress
  }

  async stop(): Promise<void> {
    this.#stopOpeningVolumes?.()
    await this.#peer.remove()
  }
}
