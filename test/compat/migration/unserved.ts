import { eventually } from '../../support/eventually.ts'
import { moveLeadership, waitForInSync, withAdmin } from './cluster-admin.ts'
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
const STATE_TOPIC = '__transaction_state'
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
 * Migrates a cluster that uses transactions and every group type to Samsa and back. Checks that transactions continue
 * throughout, which groups fail, and that no data is lost.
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
    expectMatch(
      await startError([]),
      /disable --feature group.version --feature share.version --feature streams.version"/,
    ),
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
  const assign = async (coordinator: number, leader: number): Promise<void> => {
    await moveLeadership(cluster, coordinator, [STATE_TOPIC])
    await moveLeadership(cluster, leader, [TOPIC])
  }
  await step('Apache coordinates, Samsa leads the partition', async () => {
    await assign(apache, samsa)
    await clients.do('begin aborted', 'abort', 'begin c', 'commit')
    return waitForResponse(clients, 'read', 'a b c')
  })
  await step("Samsa commits Apache's open transaction", async () => {
    await clients.do('begin d')
    await assign(samsa, apache)
    await clients.do('commit')
    return waitForResponse(clients, 'read', 'a b c d')
  })
  await step("Apache commits Samsa's open transaction", async () => {
    await clients.do('begin aborted', 'init writer', 'begin e')
    await assign(apache, samsa)
    await clients.do('commit')
    return waitForResponse(clients, 'read', 'a b c d e')
  })
  await step('a transaction stays open during the migration', () => clients.do('begin f'))
}

async function testSamsaOnly({ clients, step }: ScenarioContext): Promise<void> {
  await step('the open transaction commits on Samsa', async () => {
    await clients.expect('read', 'a b c d e')
    await clients.do('commit')
    return waitForResponse(clients, 'read', 'a b c d e f')
  })
  await step('a consumer-protocol member fails', () =>
    clients.expect('consume consumer modern c', 'UnsupportedVersionException'),
  )
  await step('a classic member of that group fails', () =>
    clients.expect('consume classic modern c', 'InconsistentGroupProtocolException'),
  )
  await step('a member of the converted group continues', () =>
    clients.expect('consume classic converted f', 'c d e f'),
  )
  await step('a transaction stays open during the rollback', () => clients.do('begin g'))
}

async function verifyEverything({ clients, step }: ScenarioContext): Promise<void> {
  await step('the open transaction commits on Apache', async () => {
    await clients.do('commit')
    return waitForResponse(clients, 'read', 'a b c d e f g')
  })
  await step('all groups resume', async () => {
    for (const reader of ['consume consumer modern', 'share shared', 'stream streamed']) {
      await clients.expect(`${reader} g`, 'b c d e f g')
    }
    await clients.expect('consume consumer converted g', 'g')
    return 'each from its previous position'
  })
}

/** Repeats a command until it returns `response`, because transaction markers are written after the commit response. */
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
