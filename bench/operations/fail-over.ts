import { setTimeout as delay } from 'node:timers/promises'
import type { ClientConnection } from '@samsa/client'
import { metadataApi, metadataRequest, metadataRequestTopic } from '@samsa/protocol'
import { eventually } from '@samsa/test/eventually'
import { OPERATION_MS_MAX, withAdmin } from '../cluster/clients.ts'
import { type BenchCluster, signalNode, NODE_IDS } from '../cluster/clusters.ts'
import { progress } from '../progress.ts'
import { addressOf } from '../saturate/options.ts'
import { type Stall, STALL_MS_MIN, StallProbe } from '../saturate/stall-probe.ts'
import { connectTo } from '../starts/served-topic.ts'
import { growTo, moveLeadershipTo, waitForLeaders } from './many-partitions.ts'
import type { OperationsContext } from './operations-context.ts'

const METADATA_VERSION = 9
/**
 * Time for followers to switch leaders and for checkpoints to be written. The benchmark waits this long before it
 * stops the node, and again after all partitions have new leaders.
 */
const SETTLE_MS = 3000
const ENDS = [
  ['controlled shutdown', 'SIGTERM'],
  ['kill', 'SIGKILL'],
] as const

/**
 * Measures failover from a node that leads every partition and is not the active controller: first after a
 * controlled shutdown, then after a kill.
 */
export async function failOver({
  cluster,
  failOverPartitions,
  record,
}: OperationsContext): Promise<void> {
  const names = await withAdmin(cluster.bootstrap, (admin) => growTo(admin, failOverPartitions))
  let ended: number | undefined
  for (const [how, signal] of ENDS) {
    if (ended !== undefined) await cluster.restart(ended)
    const id = await withAdmin(cluster.bootstrap, async (admin) => {
      const { leaderId } = await admin.describeQuorum()
      const victim = NODE_IDS.find((one) => one !== leaderId)!
      await moveLeadershipTo(admin, names, victim)
      await waitForLeaders(admin, names)
      return victim
    })
    await delay(SETTLE_MS)
    const { leadersReadyMs, longestWaitMs } = await endLeader(cluster, names, id, signal)
    const what = `${failOverPartitions.toLocaleString('en')} partitions, ${how}`
    record(`${what}: longest stall ms`, longestWaitMs, { of: 'value', max: STALL_MS_MIN })
    record(`${what}: ms until all have leaders`, leadersReadyMs)
    ended = id
  }
}

async function endLeader(
  cluster: BenchCluster,
  names: readonly string[],
  id: number,
  signal: 'SIGKILL' | 'SIGTERM',
): Promise<{ readonly leadersReadyMs: number; readonly longestWaitMs: number }> {
  const survivors = await Promise.all(
    NODE_IDS.filter((other) => other !== id).map(async (other) => {
      const address = addressOf(cluster.bootstrap.split(',')[other - 1]!)
      const probe = await StallProbe.open(address, cluster.pids()[other - 1])
      return { id: other, probe, observer: await connectTo(address.port, address.host) }
    }),
  )
  try {
    const beganMs = performance.now()
    const gone = signalNode(cluster, id, signal)
    const led = Promise.all(
      survivors.map(({ observer }) => whenReplaced(observer, names, id)),
    ).then(() => performance.now() - beganMs)
    const work = Promise.all([gone, led.then(() => delay(SETTLE_MS))])
    const waits = await Promise.all(survivors.map(({ probe }) => probe.during(work)))
    for (const [at, { stalls }] of waits.entries()) {
      for (const stall of stalls) progress(`node ${survivors[at]!.id}: ${stallText(stall)}`)
    }
    return {
      leadersReadyMs: await led,
      longestWaitMs: Math.max(...waits.map((one) => one.longestWaitMs)),
    }
  } finally {
    for (const { probe, observer } of survivors) {
      probe.close()
      observer.close()
    }
  }
}

/**
 * Waits until all partitions have new leaders. Polls one topic at a time, because full metadata would add
 * significant load.
 */
async function whenReplaced(
  observer: ClientConnection,
  names: readonly string[],
  id: number,
): Promise<void> {
  for (const name of names) {
    const request = metadataRequest({ topics: [metadataRequestTopic({ name })] })
    const isReplaced = async (): Promise<true | undefined> => {
      const { topics } = await observer.send(metadataApi, METADATA_VERSION, request)
      const { partitions } = topics[0]!
      const areLed = partitions.every(({ leaderId }) => leaderId >= 0 && leaderId !== id)
      return (partitions.length > 0 && areLed) || undefined
    }
    await eventually(`${name} has new leaders`, isReplaced, OPERATION_MS_MAX)
  }
}

function stallText({ atMs, loopTime, ownPauseMs, tookMs }: Stall): string {
  const ms = (value = 0): string => `${value.toFixed(0)} ms`
  const thread = `its main thread ran for ${ms(loopTime?.runningMs)} and waited ${ms(loopTime?.queuedMs)} for a core`
  return `a stall of ${ms(tookMs)} at ${ms(atMs)}; ${thread}; the probe paused for ${ms(ownPauseMs)}`
}
