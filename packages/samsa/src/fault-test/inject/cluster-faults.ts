/** Faults with a real cause: an election, a restart, or a request that the test sends to a coordinator. */
import { sleep } from '@samsa/base'
import { allOf, valueOf } from '@samsa/client'
import type { ProduceRequest } from '@samsa/protocol'
import { isHandled } from '../tracked-record.ts'
import type { FaultContext, FaultEffect } from './fault-context.ts'

/** How long a leader acknowledges records with acks=1 that its followers will never get. */
const UNREPLICATED_MS = 100

/** Holds the request while the fault happens, so that the request meets the new state. */
function beforeRequest(cause: (context: FaultContext) => Promise<void>): FaultEffect {
  return async (context) => {
    await context.include(cause(context))
    return context.handle()
  }
}

/** Lets the request through, and starts the fault while it is in flight. */
export function duringRequest(cause: (context: FaultContext) => Promise<void>): FaultEffect {
  return (context) => {
    const reply = context.handle()
    void context.include(cause(context))
    return reply
  }
}

async function expireMember({ control, observer, request }: FaultContext): Promise<void> {
  const { memberId } = request.body as { readonly memberId?: string }
  const { all } = observer.members
  const member = all.find((it) => it.memberId === memberId) ?? all.at(-1)
  if (member === undefined) return
  observer.members.remove(member.memberId)
  await control.expireSession(member)
}

export const expireSession: FaultEffect = beforeRequest(expireMember)

/** Deletes only records that have a result, so an application that resets to the earliest offset loses nothing. */
export const passLogStart: FaultEffect = beforeRequest(async (context) => {
  const { control, observer, settings, workload } = context
  await expireMember(context)
  const deletions = [...observer.fetchedPartitions].map((partition) => {
    const records = workload.slice(partition, 0, Infinity)
    const kept = records.find((record) => !isHandled(record))
    return { topic: settings.input!, partition, beforeOffset: kept?.offset ?? records.length }
  })
  for (const outcome of await control.admin.deleteRecords(deletions)) valueOf(outcome)
})

export const timeOutTransaction: FaultEffect = beforeRequest(({ control, observer }) =>
  control.timeOutTransactions(observer.transactionTimeouts),
)

export const fenceProducer: FaultEffect = beforeRequest(async ({ control, request }) => {
  allOf(await control.admin.fenceProducers([(request.body as ProduceRequest).transactionalId!]))
})

export const moveLeaders: FaultEffect = beforeRequest(({ control }) =>
  control.moveLeaders(({ isInternal }) => !isInternal),
)

export const moveCoordinators: FaultEffect = beforeRequest(({ control }) =>
  control.moveLeaders(({ isInternal }) => isInternal),
)

/** Some clients poll a broker that leads nothing only every few seconds, which would slow down the rest of the seed. */
function restoreLeaders({ control }: FaultContext): Promise<void> {
  return control.electPreferredLeaders(({ isInternal }) => !isInternal)
}

export const crashBroker: FaultEffect = duringRequest(async (context) => {
  const { clock, control, holdReplication, request } = context
  const node = control.cluster.kafka.nodes.find(({ id }) => id === request.nodeId)!
  const release = holdReplication(node.id)
  await sleep(clock, UNREPLICATED_MS)
  await node.kill().finally(release)
  await control.waitForFailover(node.id)
  await node.start()
  await restoreLeaders(context)
})

export const restartBrokers: FaultEffect = duringRequest(async (context) => {
  for (const node of context.control.cluster.kafka.nodes) {
    await node.stop()
    await node.start()
  }
  await restoreLeaders(context)
})

/** After a crash of all brokers, each would wait for its previous session to expire, which makes a seed slow. */
export function stopAllBrokers(downMs: number): FaultEffect {
  return duringRequest(async (context) => {
    const { kafka } = context.control.cluster
    await kafka.stop()
    await sleep(context.clock, downMs)
    await kafka.start()
    await restoreLeaders(context)
  })
}
