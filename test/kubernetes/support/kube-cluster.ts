import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SAMSA_VERSION } from '@samsa/cli/versions'
import { eventually } from '../../support/eventually.ts'
import { runProgram, runSamsa } from './run-program.ts'
import { openVolumes, renewLeases } from './upkeep.ts'

const kit = process.env['SAMSA_KUBE_KIT']
/** For real nodes alone: tests on simulated ones delete CRDs, and with them all clusters. */
const runningDirectory = process.env['SAMSA_KUBE_DIR']
const givenImage = process.env['SAMSA_KUBE_IMAGE']

/** What real nodes have: SAMSA_KUBE_IMAGE as it is, or else one that is built from the sources. */
export const image: string = givenImage ?? `samsa:${SAMSA_VERSION}-test`

export interface ClusterNeeds {
  /** On simulated nodes pods become ready and nothing runs. Real ones need root and a docker daemon. */
  readonly nodes: 'simulated' | 'real'
  /** Of nodes: three simulated ones, or one real one, where absent. */
  readonly count?: number
}

/** What the kit prints of a cluster. */
interface Report {
  readonly dir: string
  readonly kubeconfig: string
  /** The real ones. */
  readonly nodes: readonly { readonly name: string; readonly ip: string }[]
  readonly with: string
}

/** Why such a cluster cannot be had here; undefined where it can. */
export async function whyNoCluster({ nodes }: ClusterNeeds): Promise<string | undefined> {
  if (kit === undefined) return 'SAMSA_KUBE_KIT is not set'
  if (nodes === 'real' && process.getuid?.() !== 0) return 'real nodes need root'
  if (nodes === 'simulated' || runningDirectory === undefined) return undefined
  const parts = (await reportOf('status', runningDirectory)).with.split(',')
  return parts.includes('node') ? undefined : 'the cluster in SAMSA_KUBE_DIR has no real nodes'
}

function kube(command: string, directory: string, ...words: readonly string[]): Promise<string> {
  return runProgram(join(kit!, 'kube'), [command, '--dir', directory, ...words])
}

async function reportOf(...words: Parameters<typeof kube>): Promise<Report> {
  return JSON.parse(await kube(...words)) as Report
}

/** A Kubernetes of the kit: a new one, or for real nodes the one in SAMSA_KUBE_DIR. */
export class KubeCluster {
  readonly kubeconfig: string
  /** The real ones. */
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
      // The first failure says more than one of stopping what may never have started.
      await end(directory).catch(() => {})
      throw error
    }
  }

  kubectl(words: readonly string[], input?: string): Promise<string> {
    const cache = ['--cache-dir', join(this.#directory, 'kubectl-cache')]
    return runProgram('kubectl', ['--kubeconfig', this.kubeconfig, ...cache, ...words], input)
  }

  /** `words` as behind `kubectl get`. */
  async get<Of>(...words: readonly string[]): Promise<Of> {
    return JSON.parse(await this.kubectl(['get', ...words, '--output', 'json'])) as Of
  }

  /** `samsa operator install --apply`, with these further options. */
  async install(...options: readonly string[]): Promise<void> {
    const target = ['--apply', '--kubeconfig', this.kubeconfig]
    await runSamsa(['operator', 'install', ...target, '--image', image, ...options])
  }

  /** The CRDs alone, for an operator that runs outside the cluster. */
  async define(): Promise<void> {
    const chosen = ['--selector', 'strimzi.io/crd-install=true']
    const all = await runSamsa(['operator', 'install'])
    await this.kubectl(['apply', '--server-side', '--force-conflicts', ...chosen, '-f', '-'], all)
    await eventually('the CRDs are served', async () => {
      const kinds = 'kafkas,kafkanodepools,kafkatopics,kafkausers,strimzipodsets'
      return this.kubectl(['get', kinds]).catch(() => undefined)
    })
  }

  /** One that admits restricted pods only, and lasts until `stop`. */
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

  /** A program of this machine that resolves the cluster's names; with real nodes only. The pid is the program's. */
  spawn(...command: readonly string[]): ChildProcess {
    const words = ['run', '--dir', this.#directory, '--', ...command]
    return spawn(join(kit!, 'kube'), words, { stdio: ['ignore', 'inherit', 'inherit'] })
  }

  async stop(): Promise<void> {
    this.#endUpkeep()
    if (this.#directory === runningDirectory && this.#namespaces.length > 0) {
      await this.kubectl(['delete', 'namespace', '--timeout', '3m', ...this.#namespaces])
    }
    await end(this.#directory)
  }
}

/** A cluster that ran before goes on. */
async function end(directory: string): Promise<void> {
  if (directory === runningDirectory) return
  await kube('stop', directory)
  await rm(directory, { recursive: true, force: true })
}
