import { addressText, BrokerError, partitionName } from '@samsa/base'
import type {
  Admin,
  LogDirectory,
  PartitionDescription,
  QuorumDescription,
  TopicDescription,
} from '@samsa/client'
import { counted, sizeText } from '../frame/text.ts'
import { leaderTimeMs } from './leader-time.ts'

/** A file system that has less left is as good as full: a segment may take a gibibyte. */
const FREE_SHARE_MIN = 0.05
/** Partitions that a problem names. */
const NAMES_MAX = 3
/** A voter fetches twice a second, news or not. */
const VOTER_SILENCE_MS_MAX = 5000

export interface VoterHealth {
  readonly nodeId: number
  readonly isAway: boolean
}

export interface GroupLagSum {
  readonly groupId: string
  readonly state: string
  /** Records to be read still. */
  readonly lag: number
}

export interface DirectoryUse {
  readonly nodeId: number
  readonly path: string
  /** What the partitions take. */
  readonly usedBytes: number
  /** Of the file system; null where the broker does not say. */
  readonly freeBytes: number | null
  readonly totalBytes: number | null
  readonly isFailed: boolean
}

/** A truncation that may have removed acknowledged records. */
export interface Truncation {
  readonly nodeId: number
  /** `orders-0`. */
  readonly partition: string
  readonly firstOffset: number
  /** The log end offset before the truncation. */
  readonly endOffset: number
  readonly timeMs: number
  /** The file on that broker which has the removed records; empty if none could be written. */
  readonly path: string
}

export interface Health {
  readonly clusterId: string
  /** Null where no controller answers. */
  readonly controller: number | null
  readonly controllerEpoch: number | null
  /** Of the metadata quorum; empty where no controller answers. */
  readonly voters: readonly VoterHealth[]
  readonly brokers: readonly { readonly nodeId: number; readonly address: string }[]
  /** Without Kafka's own. */
  readonly topics: number
  readonly partitions: number
  /** `orders-0`. */
  readonly withoutLeader: readonly string[]
  readonly underReplicated: readonly string[]
  readonly directories: readonly DirectoryUse[]
  readonly truncations: readonly Truncation[]
  readonly groups: readonly GroupLagSum[]
  /** What somebody should look at, a sentence each; empty where all is well. */
  readonly problems: readonly string[]
}

const CLUSTER_AUTHORIZATION_FAILED = 31
const SEE_BROKER_LOG = "The broker's log names the folder or directory, and the remedy"
const OVERRIDE =
  '"samsa partition elect --all --unclean" elects leaders now and can lose records; try it with --dry-run first'

/** Everything that says how a cluster is, asked for at once. What cannot be told is a problem itself. */
export async function healthOf(admin: Admin): Promise<Health> {
  const untold: string[] = []
  const orTold = async <Value>(what: string, asked: Promise<Value>): Promise<Value | undefined> => {
    try {
      return await asked
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      // A missing right says nothing about the cluster's health.
      if ('errorCode' in error && error.errorCode === CLUSTER_AUTHORIZATION_FAILED) throw error
      untold.push(`${what}: ${reasonOf(error)}`)
      return undefined
    }
  }
  const [cluster, topics, groups, directories] = await Promise.all([
    admin.describeCluster(),
    admin.listTopics(),
    orTold('the groups cannot be asked for', lagsOf(admin)),
    directoriesOf(admin),
  ])
  // A broker answers in order: without a controller, whatever comes behind this one waits as long as it does.
  const quorum = await orTold(
    'the metadata quorum needs a majority of its voters, and no controller answers',
    admin.describeQuorum(),
  )
  const voters = quorum === undefined ? [] : votersOf(quorum)
  const alive = new Set(cluster.brokers.map(({ nodeId }) => nodeId))
  const partitions = topics.flatMap(({ name, partitions: of }) =>
    of.map((partition) => ({ ...partition, name: partitionName(name, partition.partition) })),
  )
  const withoutLeader = partitions.filter(({ leaderId }) => leaderId < 0)
  const underReplicated = partitions.filter((it) => missingReplicas(it).length > 0)
  const own = topics.filter(({ isInternal }) => !isInternal)
  return {
    clusterId: cluster.clusterId,
    controller: quorum?.leaderId ?? null,
    controllerEpoch: quorum?.leaderEpoch ?? null,
    voters,
    brokers: cluster.brokers.map(({ nodeId, ...address }) => ({
      nodeId,
      address: addressText(address),
    })),
    topics: own.length,
    partitions: own.reduce((sum, { partitions: of }) => sum + of.length, 0),
    withoutLeader: withoutLeader.map(({ name }) => name),
    underReplicated: underReplicated.map(({ name }) => name),
    directories: directories.found,
    truncations: directories.truncations,
    groups: groups ?? [],
    problems: [
      ...truncationProblems(directories.truncations),
      ...awayFrom(topics, alive),
      ...voters
        .filter(({ isAway }) => isAway)
        .map(({ nodeId }) => `voter ${nodeId} of the metadata quorum is away`),
      ...offlineProblems(withoutLeader, alive),
      ...underReplicatedProblems(underReplicated),
      ...directories.problems,
      ...directories.found.flatMap(directoryProblems),
      ...untold,
    ],
  }
}

export function votersOf(quorum: QuorumDescription): readonly VoterHealth[] {
  const nowMs = leaderTimeMs(quorum)
  return quorum.voters
    .map(({ replicaId, lastFetchTimestamp }) => ({
      nodeId: replicaId,
      isAway: replicaId !== quorum.leaderId && nowMs - lastFetchTimestamp > VOTER_SILENCE_MS_MAX,
    }))
    .sort((one, other) => one.nodeId - other.nodeId)
}

/** Addresses and attempts are of no interest on a screen that tells who is away. */
function reasonOf({ code, message }: BrokerError): string {
  const isUnanswered = code === 'CLIENT_TIMED_OUT' || code === 'CLIENT_DISCONNECTED'
  return isUnanswered ? 'no answer in time' : message.replace(/\.$/, '')
}

interface NamedPartition extends PartitionDescription {
  readonly name: string
}

function missingReplicas({ replicas, inSyncReplicas }: PartitionDescription): readonly number[] {
  return replicas
    .filter((nodeId) => !inSyncReplicas.includes(nodeId))
    .sort((one, other) => one - other)
}

/** A broker that is away concerns many partitions: they are one problem. */
function underReplicatedProblems(underReplicated: readonly NamedPartition[]): readonly string[] {
  const led = underReplicated.filter(({ leaderId }) => leaderId >= 0)
  const behind = Map.groupBy(led, (partition) => missingReplicas(partition).join(', '))
  return [...behind].map(
    ([nodeIds, partitions]) => `${named(partitions)} not up to date on broker ${nodeIds}`,
  )
}

/** One problem for each cause. */
function offlineProblems(
  withoutLeader: readonly NamedPartition[],
  alive: ReadonlySet<number>,
): readonly string[] {
  return [...Map.groupBy(withoutLeader, (partition) => offlineCause(partition, alive))].map(
    ([cause, partitions]) =>
      `${named(partitions)} without a leader can be neither read nor written: ${cause}`,
  )
}

export function offlineCause(
  { offlineReplicas, replicas }: Pick<PartitionDescription, 'offlineReplicas' | 'replicas'>,
  alive: ReadonlySet<number>,
): string {
  const brokers = (ids: readonly number[]): string =>
    `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.toSorted((one, other) => one - other).join(', ')}`
  const down = offlineReplicas.filter((id) => !alive.has(id))
  const withoutDisk = offlineReplicas.filter((id) => alive.has(id))
  const causes = [
    ...(down.length > 0 ? [`waiting for the replicas on ${brokers(down)}`] : []),
    ...(withoutDisk.length > 0
      ? [`the replica or its log directory is offline on ${brokers(withoutDisk)}`]
      : []),
  ]
  const cause = causes.join('; ') || 'the controller is comparing the logs'
  if (offlineReplicas.length < replicas.length) return `${cause}. ${OVERRIDE}`
  return down.length > 0 ? cause : `${cause}. ${SEE_BROKER_LOG}`
}

/** One problem for each broker, with its latest truncation in full. */
function truncationProblems(truncations: readonly Truncation[]): readonly string[] {
  return [...Map.groupBy(truncations, ({ nodeId }) => nodeId)].map(([nodeId, ofBroker]) => {
    const latest = ofBroker.reduce((one, other) => (other.timeMs > one.timeMs ? other : one))
    const { partition, firstOffset, endOffset, timeMs, path } = latest
    const others =
      ofBroker.length > 1
        ? ` (and ${counted(ofBroker.length - 1, 'earlier truncation')}: --output json lists all)`
        : ''
    const advice =
      path === ''
        ? 'No copy could be kept; restarting the broker clears this problem'
        : `On that broker, read them with "samsa dump --records ${path}"; deleting the file clears this problem`
    return (
      `broker ${nodeId} truncated offsets ${firstOffset} to ${endOffset - 1} of ${partition} at ` +
      `${new Date(timeMs).toISOString()}, which may have been acknowledged${others}. ${advice}`
    )
  })
}

/** `2 partitions (orders-0, orders-1)`. */
function named(partitions: readonly NamedPartition[]): string {
  const names = partitions.slice(0, NAMES_MAX).map(({ name }) => name)
  const others = partitions.length > NAMES_MAX ? ', …' : ''
  return `${counted(partitions.length, 'partition')} (${names.join(', ')}${others})`
}

/** Brokers that have replicas and are not there. */
function awayFrom(topics: readonly TopicDescription[], alive: ReadonlySet<number>): string[] {
  const replicas = topics.flatMap(({ partitions }) => partitions.flatMap((it) => it.replicas))
  return [...new Set(replicas)]
    .filter((nodeId) => !alive.has(nodeId))
    .sort((one, other) => one - other)
    .map((nodeId) => `broker ${nodeId} is away`)
}

/** Those that lag most first. */
async function lagsOf(admin: Admin): Promise<readonly GroupLagSum[]> {
  const listed = await admin.listGroups()
  const lags = await admin.groupLag(listed.map(({ groupId }) => groupId))
  return listed
    .map(({ groupId, state }) => {
      const lag = lags.get(groupId)
      const partitions = lag?.ok === true ? lag.value : []
      return { groupId, state, lag: partitions.reduce((sum, it) => sum + (it.lag ?? 0), 0) }
    })
    .sort((one, other) => other.lag - one.lag)
}

async function directoriesOf(admin: Admin): Promise<{
  readonly found: readonly DirectoryUse[]
  readonly truncations: readonly Truncation[]
  readonly problems: readonly string[]
}> {
  const found: DirectoryUse[] = []
  const truncations: Truncation[] = []
  const problems: string[] = []
  for (const [nodeId, outcome] of await admin.describeLogDirs({ includesTruncations: true })) {
    const kept = outcome.ok ? outcome.value.flatMap((directory) => directory.truncations ?? []) : []
    truncations.push(...kept.map((truncation) => ({ nodeId, ...truncation })))
    if (outcome.ok) found.push(...outcome.value.map((directory) => useOf(nodeId, directory)))
    else problems.push(`broker ${nodeId} does not tell its disks: ${reasonOf(outcome.failure)}`)
  }
  return { found, truncations, problems }
}

function useOf(
  nodeId: number,
  { path, errorCode, totalBytes, usableBytes, replicas }: LogDirectory,
): DirectoryUse {
  return {
    nodeId,
    path,
    usedBytes: replicas.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    freeBytes: usableBytes < 0 ? null : usableBytes,
    totalBytes: totalBytes < 0 ? null : totalBytes,
    isFailed: errorCode !== 0,
  }
}

function directoryProblems(directory: DirectoryUse): string[] {
  const { nodeId, path, freeBytes, totalBytes, isFailed } = directory
  if (isFailed) return [`broker ${nodeId} cannot use ${path}: its log says why`]
  if (freeBytes === null || totalBytes === null) return []
  if (freeBytes >= totalBytes * FREE_SHARE_MIN) return []
  return [`broker ${nodeId} has ${sizeText(freeBytes)} left of ${sizeText(totalBytes)} for ${path}`]
}
