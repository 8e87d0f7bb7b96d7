/** The measurements of `compare-targets` that are not loads. Their figures are costs, named `NAME, UNIT`. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openAdmin } from '../../kafka/clients.ts'
import { fillTopic } from '../../kafka/filled-topic.ts'
import { runShape } from '../../kafka/run-shape.ts'
import { PRODUCE_SHAPE } from '../../kafka/shapes.ts'
import { flushDisk, readEndOffsets } from '../../kafka/topics.ts'
import { measure, session, startSides } from '../../runner/measure.ts'
import { loopTimeOf, measureSeconds, readIdleMegabytes } from '../../runner/process-stats.ts'
import {
  BEFORE,
  checkTarget,
  type Figures,
  listFigures,
  ratioOf,
  type Result,
} from '../../runner/results.ts'
import { afterSuccess, createDirectory, withScope } from '../../runner/scope.ts'
import { startSink } from '../../sides/bare-servers.ts'
import { APACHE, type Product, requireProduct, SAMSA, startCluster } from '../../sides/brokers.ts'
import {
  createServedTopic,
  formatDirectory,
  type LaunchedNode,
  launchNode,
} from '../../sides/launched-node.ts'
import { AUTHORIZER_SETTINGS, createTenantAcls, startSecured } from '../../sides/secured-brokers.ts'
import { killLeader } from '../fail-over.ts'
import { chooseListener, openLoad } from '../kafka-load.ts'
import {
  type Builds,
  FLOOR,
  FLOOR_BEFORE,
  listTargetComparisons,
  OTHER_BUILD,
  type TargetLoad,
} from './published.ts'

export interface Operation extends TargetLoad {
  readonly differences?: readonly string[]
  readonly warmRounds?: number
  /** Returns the starts of the sides. */
  listSides(builds: Builds): Record<string, () => Promise<{ readonly run: () => Promise<Figures> }>>
}

const IDLE_MS = 10_000
const ACL_COUNTS = { few: 5000, many: 50_000 }
const ACLS_PER_ROUND = 50
const ACL_TIME = 'Main thread time for one more ACL beside 50,000 (floor: beside 5,000), ms'
const TLS_CPU = 'CPU that TLS adds to produce, s/GB'
/** So short a round stays in the page cache, and the disk adds no noise to the difference of two CPU times. */
const TLS_TIMING = { seconds: 1, leadInSeconds: 0.2 }
const TOPIC = 'partitions'
/** The sizes of a stopped partition's files. The list is fixed, so that the floor is the same for every build. */
const FLAT_FILE_BYTES = {
  log: 170,
  index: 0,
  timeindex: 12,
  snapshot: 10,
  epochs: 8,
  metadata: 43,
  manifest: 64,
}

/** The earlier build runs only in the fewest rounds. */
export async function measureOperation(
  operation: Operation,
  builds: Builds,
  deadlineMs: number = Infinity,
): Promise<Result> {
  const { differences, name, warmRounds = 0 } = operation
  const sides = await startSides(operation.listSides(builds))
  return measure({
    name,
    sides: sides.map((side) => ({
      ...side,
      lastRound: side.name.endsWith('before') ? session.plan.rounds : Infinity,
    })),
    load: ({ run }) => run,
    plan: { warmSeconds: 0, warmRounds },
    comparisons: listTargetComparisons(
      operation,
      sides.some((side) => side.name === FLOOR_BEFORE) ? FLOOR_BEFORE : FLOOR,
    ),
    differences,
    isEnough: (result) => isDecided(operation, result),
    deadlineMs,
  })
}

/** Whether each ratio to Apache Kafka has converged, and the ratio to the floor has too or is clear of its target. */
export function isDecided({ floorTargets = {} }: TargetLoad, result: Result): boolean {
  return listFigures(result).every((figure) => {
    const [ratio, floorRatio] = [APACHE in result.sides ? APACHE : OTHER_BUILD, FLOOR].map((base) =>
      ratioOf(result, { side: SAMSA, base }, figure),
    )
    const [target] = [floorTargets[figure]].flat()
    if (ratio?.isConverged === false) return false
    if (floorRatio === undefined || target === undefined || floorRatio.isConverged) return true
    return floorRatio.range !== null && checkTarget(target, floorRatio.range) !== 'undecided'
  })
}

function onEachBuild(
  builds: Builds,
  prepare: (product: Product) => Promise<() => Promise<Figures>>,
): ReturnType<Operation['listSides']> {
  return Object.fromEntries(
    Object.entries(builds).map(([name, product]) => [
      name,
      async () => ({ run: await prepare(product) }),
    ]),
  )
}

const onlySamsa = (builds: Builds): Builds =>
  Object.fromEntries(Object.entries(builds).filter(([name]) => name.startsWith(SAMSA)))

/** The time to create, stop and start thousands of partitions, beside a flat script that only handles their files. */
export function definePartitionsOperation(count: number): Operation {
  const names = [
    'Create, write and stop,',
    'Create and write to',
    'Shutdown time,',
    'Start time,',
    'Start time after a kill,',
  ].map((what) => `${what} ${count.toLocaleString('en-US')} partitions, s`)
  const toFigures = (seconds: readonly number[]): Figures =>
    Object.fromEntries(seconds.map((value, at) => [names[at]!, value]))
  return {
    name: 'partitions',
    minutes: 12,
    floorTargets: { [names[0]!]: '≤ 4×', [names[3]!]: '≤ 3×' },
    listSides(builds) {
      // Every round's files are kept until the end, because ext4 creates files slowly after many were deleted.
      afterSuccess(flushDisk)
      const folder = createDirectory()
      return {
        ...onEachBuild(builds, async (product) => {
          await requireProduct(product)
          return async () => toFigures(await runBroker(product, folder, count))
        }),
        [FLOOR]: async () => ({ run: async () => toFigures(await runFlatScript(folder, count)) }),
      }
    },
  }
}

/** Earlier writes are flushed first, so that `work` does not pay for them. */
async function timeAfterFlush(work: () => unknown): Promise<number> {
  await flushDisk()
  return measureSeconds(work)
}

async function runBroker(
  product: Product,
  folder: string,
  partitions: number,
): Promise<readonly number[]> {
  const directory = await formatDirectory(folder)
  const empty = await launchNode(product, directory)
  const write = () =>
    fillTopic(
      empty.address,
      TOPIC,
      { partitions, recordBytes: 100, recordsPerBatch: 1 },
      { batchesEach: 1 },
    )
  const restart = async (endOffset: number): Promise<LaunchedNode> => {
    await flushDisk()
    const node = await launchNode(product, directory, { serves: [TOPIC, partitions] })
    const ends = await withScope(() =>
      readEndOffsets(openAdmin(node.bootstrap), [TOPIC], partitions),
    )
    if (ends.every((end) => end === endOffset)) return node
    throw new Error(`after a restart, not every partition ends at offset ${endOffset}`)
  }
  // The first topic waits until the broker is unfenced.
  await createServedTopic(empty, 'first', 1)
  const create = await timeAfterFlush(() => createServedTopic(empty, TOPIC, partitions).then(write))
  const stop = await measureSeconds(() => empty.stop())
  const afterStop = await restart(1)
  const seconds = [create + stop, create, stop, afterStop.readyMs / 1000]
  // Apache Kafka's recovery would be the longest part of a round, and the manual does not show it.
  if (product === 'apache') return seconds
  await write()
  await afterStop.process.kill()
  return [...seconds, (await restart(2)).readyMs / 1000]
}

/** Writes the files with synchronous calls and one `syncfs`, and then reads them all. No process has to start. */
async function runFlatScript(folder: string, count: number): Promise<readonly number[]> {
  const root = mkdtempSync(join(folder, 'flat-'))
  const files = Object.entries(FLAT_FILE_BYTES).map(([name, bytes]) => ({
    name,
    content: Buffer.alloc(bytes, 'x'),
  }))
  const write = await timeAfterFlush(() => {
    for (let partition = 0; partition < count; partition++) {
      mkdirSync(`${root}/${partition}`)
      for (const { content, name } of files) writeFileSync(`${root}/${partition}/${name}`, content)
    }
    return flushDisk()
  })
  const read = await timeAfterFlush(() => {
    for (const partition of readdirSync(root))
      for (const name of readdirSync(`${root}/${partition}`))
        readFileSync(`${root}/${partition}/${name}`)
  })
  return [write, Number.NaN, Number.NaN, read, read]
}

async function prepareIdleMemory(product: Product): Promise<() => Promise<Figures>> {
  const directory = await formatDirectory()
  const first = await launchNode(product, directory)
  await createServedTopic(first, 'idle', 1)
  await first.stop()
  return async () => {
    const node = await launchNode(product, directory, { serves: ['idle', 1] })
    afterSuccess(() => node.stop())
    return { 'Idle memory (RSS), MB': await readIdleMegabytes(node.pid, IDLE_MS) }
  }
}

async function prepareFailover(product: Product): Promise<() => Promise<Figures>> {
  const cluster = await startCluster(product)
  return async () => ({
    'Failover after the leader is killed, s': await killLeader(cluster, 'other node'),
  })
}

async function prepareAcls(product: Product, count: number): Promise<() => Promise<Figures>> {
  const { bootstrap, pid } = await startSecured(product, { settings: AUTHORIZER_SETTINGS })
  await withScope(() => createTenantAcls(openAdmin(bootstrap), 0, count))
  let next = count
  return async () => {
    const admin = openAdmin(bootstrap)
    // The first request also opens the connection.
    await createTenantAcls(admin, next++, 1)
    const { runningMs } = loopTimeOf(pid)
    for (let done = 0; done < ACLS_PER_ROUND; done++) await createTenantAcls(admin, next++, 1)
    return { [ACL_TIME]: (loopTimeOf(pid).runningMs - runningMs) / ACLS_PER_ROUND }
  }
}

/** Produces without and with TLS in the same round, because the machine's speed drifts between loads. */
async function compareTlsCpu(produce: (isTls: boolean) => Promise<Figures>): Promise<Figures> {
  const plaintext = (await withScope(() => produce(false)))['CPU s/GB']!
  const tls = (await withScope(() => produce(true)))['CPU s/GB']!
  return {
    [TLS_CPU]: tls - plaintext,
    'CPU of produce without TLS, in the page cache, s/GB': plaintext,
    'CPU of produce with TLS, in the page cache, s/GB': tls,
  }
}

export const OPERATIONS: readonly Operation[] = [
  definePartitionsOperation(4000),
  {
    name: 'idle memory',
    minutes: 3,
    listSides: (builds) => onEachBuild(builds, prepareIdleMemory),
  },
  { name: 'failover', listSides: (builds) => onEachBuild(builds, prepareFailover) },
  {
    name: 'one more ACL',
    minutes: 1,
    warmRounds: 1,
    floorTargets: { [ACL_TIME]: '≤ 2×' },
    // Each build's floor is a second node of the same build, which has a tenth of the ACLs.
    listSides: (builds) => ({
      ...onEachBuild(onlySamsa(builds), (product) => prepareAcls(product, ACL_COUNTS.many)),
      ...onEachBuild(
        { [FLOOR]: builds[SAMSA]!, ...(builds[BEFORE] && { [FLOOR_BEFORE]: builds[BEFORE] }) },
        (product) => prepareAcls(product, ACL_COUNTS.few),
      ),
    }),
  },
  {
    name: 'cost of TLS',
    minutes: 3,
    warmRounds: 1,
    floorTargets: { [TLS_CPU]: '≤ 1.5×' },
    differences: [TLS_CPU],
    listSides: (builds) => ({
      [FLOOR]: async () => ({
        run: () =>
          compareTlsCpu(async (isTls) =>
            runShape(
              PRODUCE_SHAPE,
              await startSink(PRODUCE_SHAPE.partitions, 2 ** 40, isTls),
              TLS_TIMING,
            ),
          ),
      }),
      ...onEachBuild(onlySamsa(builds), async (product) => {
        const broker = await startSecured(product)
        return () =>
          compareTlsCpu(async (isTls) =>
            (
              await openLoad(chooseListener(broker, isTls ? ' TLS' : ''), PRODUCE_SHAPE, TLS_TIMING)
            )(TLS_TIMING.seconds, false),
          )
      }),
    }),
  },
]
