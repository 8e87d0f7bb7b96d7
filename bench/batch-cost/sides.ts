import { existsSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ClusterProcesses } from '@samsa/test/cluster-processes'
import { assignToAllBrokers, withTopic } from '../cluster/clients.ts'
import { DELETE_SOON, startSamsa } from '../compare/compared-brokers.ts'
import { runTool } from '../compare/run-tool.ts'
import { installOtherProgram, type SamsaProgram, samsaProgram } from '../compare/samsa-program.ts'
import { waitForIdleDisk } from '../loads/load-side.ts'
import { measureClientLoad } from '../saturate/client-load.ts'
import type { LoadTiming, ShapeResult } from '../saturate/measure-loads.ts'
import { addressOf } from '../saturate/options.ts'
import { LOAD_DEFAULTS, measureProduce } from '../saturate/run-shape.ts'
import type { ClientShape, WorkloadShape } from '../saturate/shapes.ts'

const UNBUNDLED = fileURLToPath(new URL('../../packages/cli/bin/samsa.mjs', import.meta.url))

export interface CostLoad {
  readonly shape: WorkloadShape | ClientShape
  readonly nodes: 1 | 3
}

export interface SideSetup extends CostLoad {
  readonly nodeFlags: readonly string[]
  readonly overrides: readonly string[]
}

export interface CostSide {
  readonly pids: readonly number[]
  /** Measures one round on a new topic, and deletes the topic. */
  run(timing: LoadTiming): Promise<ShapeResult>
  remove(): Promise<void>
}

interface Nodes extends Omit<CostSide, 'run'> {
  readonly bootstrap: string
  readonly directories: readonly string[]
}

/** Finds or installs the build of Samsa that a side's name stands for. */
export async function findProgram(name: string): Promise<SamsaProgram> {
  if (name === 'sources') return samsaProgram('from the sources')
  const path = name === 'unbundled' ? UNBUNDLED : resolve(process.env['INIT_CWD'] ?? '.', name)
  const entry = path.endsWith('.mjs') ? path : join(path, 'node_modules/samsa/samsa.mjs')
  if (!existsSync(entry)) return installOtherProgram(name, 'batch-cost')
  return { variant: 'as installed', entry, commit: name, nativePackages: [] }
}

export async function startSamsaSide(program: SamsaProgram, setup: SideSetup): Promise<CostSide> {
  const { shape } = setup
  const nodes = await (setup.nodes === 1 ? startNode : startCluster)(program, setup)
  const { bootstrap, directories, pids } = nodes
  const run = async (timing: LoadTiming): Promise<ShapeResult> => {
    const assignment = await assignToAllBrokers(bootstrap, setup.nodes, shape.partitions)
    const options = { ...LOAD_DEFAULTS, ...timing, pids, pid: pids[0], skipsStallProbe: true }
    const result = await withTopic(bootstrap, assignment, async ({ name }, admin) =>
      'consumerGroups' in shape
        ? measureClientLoad(shape, admin, name, options)
        : (await measureProduce(shape, { ...options, address: addressOf(bootstrap) }, name)).result,
    )
    await waitForIdleDisk(directories)
    return result
  }
  return { ...nodes, run }
}

async function startNode(
  program: SamsaProgram,
  { nodeFlags, overrides }: SideSetup,
): Promise<Nodes> {
  const data = join(mkdtempSync(join(tmpdir(), 'node-')), 'data')
  const settings = [...DELETE_SOON, ...overrides].flatMap((one) => ['-o', one])
  const node = await startSamsa(['dev', '--port', '0', '--data', data, ...settings], data, {
    program,
    nodeFlags,
  })
  return {
    bootstrap: node.bootstrap,
    pids: [node.pid],
    directories: [data],
    remove: () => node.stop(),
  }
}

async function startCluster(
  { entry }: SamsaProgram,
  { nodeFlags, overrides }: SideSetup,
): Promise<Nodes> {
  // The working tree's launcher builds its scripts first, which three nodes must not do at once.
  await runTool(process.execPath, [entry, '--version'])
  const cluster = await ClusterProcesses.start([...DELETE_SOON, ...overrides], {
    launcher: entry,
    nodeFlags,
  })
  return {
    bootstrap: cluster.bootstrap,
    pids: cluster.pids,
    directories: cluster.nodes.map(({ logDir }) => logDir),
    remove: async () => void (await Promise.all(cluster.ids.map((id) => cluster.kill(id)))),
  }
}
