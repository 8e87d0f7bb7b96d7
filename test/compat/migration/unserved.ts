import {
  describeTransactionsApi,
  describeTransactionsRequest,
  ErrorCode,
  initProducerIdApi,
  initProducerIdRequest,
} from '@samsa/protocol'
import { eventually } from '../../support/eventually.ts'
import { moveLeadership, waitForInSync, withAdmin, withClient } from './cluster-admin.ts'
import type { MixedCluster } from './mixed-cluster.ts'
import {
  compareReplicas,
  lowerFeatures,
  raiseFeatures,
  type Scenario,
  type ScenarioStep,
  switchNode,
} from './steps.ts'
import { UnsupportedFeatureClients } from './unserved-clients.ts'

const TOPIC = 'kept'
const TOLERANT = ['-o', 'samsa.features.tolerate=true']

interface ScenarioContext {
  readonly cluster: MixedCluster
  readonly clients: UnsupportedFeatureClients
  readonly step: ScenarioStep
  /** The IDs of a broker that runs Apache Kafka and of one that runs Samsa while the cluster is mixed. */
  readonly apache: number
  readonly samsa: number
}

/**
 * Migrates a cluster that uses features Samsa lacks to Samsa and back, against the documented advice. Checks what
 * fails and that no data is lost.
 */
export const unserved: Scenario = async (cluster, step) => {
  using clients = await UnsupportedFeatureClients.start(cluster)
  const [apache, , samsa] = cluster.brokers.map(({ id }) => id) as [number, number, number]
  const context = { cluster, clients, step, apache, samsa }
  await useEverything(context)
  await startAtDefaultLevels(context)
  await transactBesideSamsa(context)
  for (const { id } of cluster.nodes) if (id !== samsa) await switchNode(cluster, step, id, 'Samsa')
  await testSamsaOnly(context)
  for (const { id } of cluster.nodes) await switchNode(cluster, step, id, 'Apache')
  await raiseFeatures(cluster, step)
  await verifyEverything(context)
  await compareReplicas(cluster, step)
}

async function useEverything({ clients, cluster, step }: ScenarioContext): Promise<void> {
  await step('transactions and groups of every type', async () => {
    await withAdmin(cluster, (admin) =>
      admin.createTopic({ name: TOPIC, partitions: 1, replicationFactor: 3 }),
    )
    const configs = 'share.auto.offset.reset=earliest,share.isolation.level=read_committed'
    await cluster.tool('kafka-configs', `--alter --group shared --add-config ${configs}`)
    await clients.do('init writer', 'begin aborted', 'abort', 'begin a', 'commit')
    for (const reader of [
      'consume consumer modern',
      'consume consumer converted',
      'share shared',
      'stream streamed',
    ]) {
      await clients.expect(`${reader} a`, 'a')
    }
  })
  await step('a classic member converts an empty group', async () => {
    await clients.do('begin b', 'commit')
    await clients.expect('consume classic converted b', 'b')
  })
  await step('the pre-migration checks find them', async () => {
    const groups = await cluster.tool('kafka-groups', '--list')
    const kinds = ['converted +Classic', 'modern +Consumer', 'shared +Share', 'streamed +Streams']
    for (const kind of kinds) expectMatch(groups, new RegExp(kind))
    expectMatch(await cluster.tool('kafka-transactions', 'list'), /writer/)
    expectMatch(
      await cluster.tool('kafka-features', 'describe'),
      /group\.version.*FinalizedVersionLevel: 1/,
    )
  })
}

async function startAtDefaultLevels({ cluster, samsa, step }: ScenarioContext): Promise<void> {
  const startError = (args: readonly string[]): Promise<string> =>
    cluster.start(samsa, 'Samsa', args).then(() => 'the node started', String)
  await cluster.stop(samsa)
  await step('Samsa rejects the default feature levels', async () =>
    expectMatch(await startError([]), /\S+ finalized at level \d/),
  )
  await step('Apache rejects a Samsa that tolerates them', async () =>
    expectMatch(await startError(TOLERANT), /cannot join the cluster: [^.]+/),
  )
  await lowerFeatures(cluster, step)
  await step(`node ${samsa} missed that and switches to Samsa`, async () => {
    await cluster.start(samsa, 'Samsa', TOLERANT)
    await waitForInSync(cluster)
    await cluster.stop(samsa)
    await cluster.start(samsa, 'Samsa')
    await waitForInSync(cluster)
    return 'with samsa.features.tolerate for one start'
  })
}

async function transactBesideSamsa({
  apache,
  clients,
  cluster,
  samsa,
  step,
}: ScenarioContext): Promise<void> {
  const { port } = cluster.brokers.find(({ id }) => id === apache)!
  await step('Apache rejects a pre-downgrade transaction ID', async () => {
    await moveLeadership(cluster, apache)
    const request = initProducerIdRequest({
      transactionalId: 'writer',
      transactionTimeoutMs: 60_000,
    })
    await withClient(port, (client) =>
      eventually('the transactional ID is rejected', async () => {
        const { errorCode } = await client.send(initProducerIdApi, request)
        return errorCode === ErrorCode.UNSUPPORTED_VERSION || undefined
      }),
    )
    return 'UNSUPPORTED_VERSION'
  })
  await step('Samsa as follower: transactions work', async () => {
    await waitForResponse(clients, 'init late', 'done')
    await clients.do('begin aborted', 'abort', 'begin c', 'commit')
    await waitForResponse(clients, 'read', 'a b c')
  })
  await step('Samsa as leader: a commit stays pending', async () => {
    await clients.do('begin d')
    await moveLeadership(cluster, samsa, [TOPIC])
    await clients.do('commit')
    await eventually(
      'the coordinator has tried to write the markers',
      async () =>
        (await cluster.logOf(apache, 'Apache')).includes(
          'TransactionMarkerRequestCompletionHandler',
        ) || undefined,
    )
    await clients.expect('read', 'a b c')
    const request = describeTransactionsRequest({ transactionalIds: ['late'] })
    const { transactionStates } = await withClient(port, (it) =>
      it.send(describeTransactionsApi, request),
    )
    return expectMatch(transactionStates[0]!.transactionState, /PrepareCommit/)
  })
  await step('Samsa as leader: a transaction cannot write', async () => {
    await waitForResponse(clients, 'init other', 'done')
    return clients.expect('begin refused', 'TransactionalIdAuthorizationException')
  })
}

async function testSamsaOnly({ clients, step }: ScenarioContext): Promise<void> {
  await step('read_committed stops at the open transaction', () => clients.expect('read', 'a b c'))
  await step('a transactional producer fails', () =>
    clients.expect('init other', 'TransactionalIdAuthorizationException'),
  )
  await step('a consumer-protocol member fails', () =>
    clients.expect('consume consumer modern c', 'UnsupportedVersionException'),
  )
  await step('a classic member of that group fails', () =>
    clients.expect('consume classic modern c', 'InconsistentGroupProtocolException'),
  )
  await step('a member of the converted group continues', () =>
    clients.expect('consume classic converted c', 'c'),
  )
}

async function verifyEverything({
  apache,
  clients,
  cluster,
  samsa,
  step,
}: ScenarioContext): Promise<void> {
  await step('a new coordinator completes the commit', async () => {
    for (const id of [apache, samsa]) await moveLeadership(cluster, id, ['__transaction_state'])
    return waitForResponse(clients, 'read', 'a b c d')
  })
  await step('transactions and all groups resume', async () => {
    await clients.do('init writer', 'begin e', 'commit')
    for (const reader of ['consume consumer modern', 'share shared', 'stream streamed']) {
      await clients.expect(`${reader} e`, 'b c d e')
    }
    await clients.expect('consume consumer converted e', 'd e')
    return 'each from its previous position'
  })
}

/**
 * Repeats a command until it returns `response`. Retries are needed because transaction markers are written after
 * the commit response, and because a producer finds its transaction coordinator only if it happens to ask an Apache
 * Kafka broker.
 */
function waitForResponse(
  clients: UnsupportedFeatureClients,
  command: string,
  response: string,
): Promise<string> {
  return eventually(`"${command}" returns "${response}"`, async () =>
    (await clients.send(command)) === response ? response : undefined,
  )
}

function expectMatch(text: string, pattern: RegExp): string {
  const found = pattern.exec(text)
  if (found === null) throw new Error(`${String(pattern)} not found in: ${text}`)
  return found[0]
}
