/** The measurements of `compare-targets` that are not loads. */
import { tmpdir } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { withAdmin } from '../cluster/clients.ts'
import { startApacheCluster, startSamsaCluster, withCleanUp } from '../cluster/clusters.ts'
import { killLeader } from '../cluster/fail-over.ts'
import { flushDisk, openBrokerLoad } from '../loads/load-side.ts'
import { findShape } from '../loads/named-loads.ts'
import type { ShapeResult } from '../saturate/measure-loads.ts'
import { loopTimeOf } from '../saturate/process-stats.ts'
import { measureProduce } from '../saturate/run-shape.ts'
import { AUTHORIZER_SETTINGS, createTenantAcls } from '../security/authorized-user.ts'
import { type SecuredBroker, withSecuredBrokers } from '../security/secured-brokers.ts'
import { type SinkTls, startSink } from '../sink/sink-load.ts'
import { createTopic } from '../starts/served-topic.ts'
import { formatDirectory, StartedBroker } from '../starts/started-broker.ts'
import { type Brokers, listSides, type Operation, type OperationSides } from './operation-rounds.ts'
import { definePartitionsOperation, withFolder } from './partitions.ts'

const IDLE_MS = 10_000
const ACL_COUNTS = { few: 5000, many: 50_000 }
const ACLS_PER_ROUND = 50
/** So short a round stays in the page cache, and the disk adds no noise to the difference of two CPU times. */
const TLS_TIMING = { seconds: 1, warmUpSeconds: 0.2 }

const idleMemory: Operation = {
  figures: [{ name: 'Idle memory (RSS)', unit: 'MB' }],
  withSides: (brokers, use) =>
    withFolder(async (folder) => {
      const sides: OperationSides = {}
      for (const [name, broker] of listSides(brokers)) {
        const directory = await formatDirectory(folder)
        const first = await StartedBroker.start(broker, directory, 'idle', 0)
        await createTopic(directory.port, 'idle', 1)
        await first.stop()
        sides[name] = async () => {
          const started = await StartedBroker.start(broker, directory, 'idle', 1)
          await delay(IDLE_MS)
          const megabytes = started.residentMegabytes
          await started.stop()
          return [megabytes]
        }
      }
      await use(sides)
    }),
}

const failover: Operation = {
  figures: [{ name: 'Failover after the leader is killed', unit: 's' }],
  withSides: (brokers, use) =>
    withCleanUp(async (clusters) => {
      const sides: OperationSides = {}
      for (const [name, broker] of listSides(brokers)) {
        const cluster = await (broker === 'apache'
          ? startApacheCluster()
          : startSamsaCluster(undefined, [], broker))
        clusters.push(cluster)
        sides[name] = async () => [(await killLeader(cluster, 'other node')) / 1000]
      }
      await use(sides)
    }),
}

/** Each build's floor is a second node of the same build, which has a tenth of the ACLs. */
const oneMoreAcl: Operation = {
  figures: [
    {
      name: 'Main thread time for one more ACL beside 50,000 (floor: beside 5,000)',
      unit: 'ms',
      floorRatioMax: 2,
    },
  ],
  withSides: (brokers, use) => {
    const nodes = listBuilds(brokers).flatMap(({ name, program }) => [
      { name, program, count: ACL_COUNTS.many },
      { name: FLOOR_OF[name], program, count: ACL_COUNTS.few },
    ])
    return withSecuredBrokers({ sides: nodes, overrides: AUTHORIZER_SETTINGS }, async (started) => {
      const sides: OperationSides = {}
      for (const [at, { count, name }] of nodes.entries())
        sides[name] = await prepareAcls(started[at]!, count)
      await use(sides)
    })
  },
}

const FLOOR_OF = { samsa: 'floor', before: 'floorBefore' } as const

async function prepareAcls({ bootstrap, pid }: SecuredBroker, count: number) {
  await withAdmin(bootstrap, (admin) => createTenantAcls(admin, 0, count))
  let next = count
  const run = (): Promise<number[]> =>
    withAdmin(bootstrap, async (admin) => {
      // The first request also opens the connection.
      await createTenantAcls(admin, next, ++next)
      const { runningMs } = loopTimeOf(pid)
      for (let done = 0; done < ACLS_PER_ROUND; done++) await createTenantAcls(admin, next, ++next)
      return [(loopTimeOf(pid).runningMs - runningMs) / ACLS_PER_ROUND]
    })
  await run()
  return run
}

/** Each side produces without and with TLS in the same round, because the machine's speed drifts between loads. */
const tlsCost: Operation = {
  figures: [
    { name: 'CPU that TLS adds to produce', unit: 's/GB', isDifference: true, floorRatioMax: 1.5 },
    { name: 'CPU of produce without TLS, in the page cache', unit: 's/GB' },
    { name: 'CPU of produce with TLS, in the page cache', unit: 's/GB' },
  ],
  withSides: (brokers, use) => {
    const builds = listBuilds(brokers)
    return withSecuredBrokers({ sides: builds, overrides: [] }, async (started) => {
      const sides: OperationSides = {
        floor: () => compareCpu((isTls) => produceToSink(isTls ? started[0] : undefined)),
      }
      for (const [at, { name }] of builds.entries()) {
        const run = () => compareCpu((isTls) => produceToBroker(started[at]!, isTls))
        // The first round is the warm-up.
        await run()
        sides[name] = run
      }
      await use(sides)
    })
  },
}

async function compareCpu(produce: (isTls: boolean) => Promise<ShapeResult>): Promise<number[]> {
  const plaintext = (await produce(false)).serverCpuSecondsPerGigabyte!
  const tls = (await produce(true)).serverCpuSecondsPerGigabyte!
  return [tls - plaintext, plaintext, tls]
}

async function produceToBroker(broker: SecuredBroker, isTls: boolean): Promise<ShapeResult> {
  const address = isTls ? broker.ssl : broker.plaintext
  const side = await openBrokerLoad(broker, address, findShape('produce 1KiB p12'))
  const result = await side.run(TLS_TIMING.seconds, TLS_TIMING.warmUpSeconds)
  await side.close()
  return result
}

async function produceToSink(tls: SinkTls | undefined): Promise<ShapeResult> {
  const shape = findShape('produce 1KiB p12')
  const { options, remove } = await startSink(shape.partitions, 2 ** 40, tls)
  const { result } = await measureProduce(shape, { ...options, ...TLS_TIMING }, 'sink')
  await remove()
  await flushDisk(tmpdir())
  return result
}

function listBuilds({ before, samsa }: Brokers) {
  const current = { name: 'samsa', program: samsa } as const
  return before === undefined ? [current] : [current, { name: 'before', program: before } as const]
}

/** The operations by the names that `--load` selects. */
export const OPERATIONS: ReadonlyMap<string, Operation> = new Map([
  ['partitions', definePartitionsOperation(4000)],
  ['idle memory', idleMemory],
  ['failover', failover],
  ['one more ACL', oneMoreAcl],
  ['cost of TLS', tlsCost],
])
