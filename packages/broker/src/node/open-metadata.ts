import { type Doors, type Logger, type NodeId, type Uuid, type Wheel, ZERO_UUID } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import type { BatchTools } from '@samsa/protocol'
import {
  checkOnlyVote,
  KRAFT_VERSION_MAX,
  type MetadataRecord,
  RaftNode,
  type RaftTransport,
  RaftVotersError,
  readStoredVoters,
  type SnapshotRetention,
} from '@samsa/raft'
import type { RaftConfig, Voter } from '@samsa/raft/core'
import {
  electionConfigsOf,
  type NodeConfig,
  type QuorumVoter,
  type StaticConfig,
} from '@samsa/config'
import {
  activationRecords,
  ActiveController,
  checkFeatures,
  dialThrough,
  dutyRules,
  emptyImage,
  featureLevel,
  FeatureLevelError,
  ListInterner,
  METADATA_VERSION,
  MetadataDeltaBuilder,
  type MetadataImage,
  MetadataLoader,
  MissingBrokers,
  readBootstrap,
  recoveryRules,
  silenceRules,
  SnapshotGenerator,
  type SnapshotLimits,
  UncleanElections,
} from '@samsa/metadata'
import { LeaderWatch } from '../quorum/leader-watch.ts'
import { Failure } from './failure.ts'
import { levelsAtLogEnd } from './levels-at-log-end.ts'
import { NodeMetadata } from './node-metadata.ts'

/** What the metadata of a node is opened with. */
export interface OpenMetadataOptions {
  readonly doors: Pick<Doors, 'clock' | 'random' | 'disk' | 'net'>
  readonly logger: Logger
  readonly tools: BatchTools
  /** `__cluster_metadata-0`, already open: `LogManager.openMetadataLog(metadataLogConfig)`. */
  readonly log: PartitionLog
  /** The log directory it lives in, where `bootstrap.checkpoint` lies. */
  readonly directory: string
  readonly quorum: Omit<RaftConfig, 'isJoining' | 'kraftVersionMax'>
  /** `controller.quorum.voters`: who votes while the log does not say. */
  readonly staticVoters: readonly QuorumVoter[]
  readonly transport: RaftTransport
  /** Log directories of this node, by `directory.id`: somebody may have moved the log from one to another. */
  readonly nodeDirectories?: ReadonlySet<Uuid>
  /** `controller.quorum.append.linger.ms`. */
  readonly appendLingerMs: number
  readonly wheel: Wheel
  readonly snapshots: SnapshotLimits & { readonly retention: SnapshotRetention }
  /** `samsa.features.tolerate`: higher feature levels are kept instead of refused. */
  readonly toleratesFeatures: boolean
  /** What the controller does by itself while it is active. */
  readonly config: Pick<NodeConfig, 'flag' | 'number'>
  /** What the node was started with: elections go by it where no metadata says otherwise. */
  readonly startup: Pick<StaticConfig, 'given' | 'isController' | 'nodeId'>
  /**
   * The metadata log failed (full or broken disk, a record that cannot be applied): nothing more
   * will commit, and what waits is never answered. The node stops.
   */
  onFailure(error: Error): void
}

/**
 * Reads the metadata log, and makes ready a controller that has an empty log say what formatting asked
 * for. Nothing is written before all there is was read and found to be supported; the node takes part in
 * the quorum once `start` is called. Rejects with `FeatureLevelError`, `MetadataVersionError`,
 * `MetadataReplayError`, `RaftVotersError`, `RaftFileFormatError`, `MetadataBatchError`,
 * `RaftLogFailedError`, `DiskError`.
 */
export async function openMetadata(options: OpenMetadataOptions): Promise<NodeMetadata> {
  const { doors, logger, quorum } = options
  const failure = new Failure((error) => options.onFailure(error))
  const onFailure = (error: Error): void => failure.happened(error)
  const uncleanElections = new UncleanElections(quorum.self.id)
  const loader = new MetadataLoader({
    clock: doors.clock,
    onFailure,
    observer: uncleanElections,
  })
  const leaders = new LeaderWatch()
  const storedVoters = await readStoredVoters(doors.disk, options.log.path)
  const raft = openQuorum(options, staticVotersOf(options, storedVoters), onFailure)
  raft.register(loader)
  const snapshots = new SnapshotGenerator({
    clock: doors.clock,
    wheel: options.wheel,
    logger,
    loader,
    limits: options.snapshots,
    createSnapshot: (content) => raft.createSnapshot(content),
  })
  raft.register(snapshots)
  raft.register(leaders)
  await raft.load()
  checkOnlyVote(raft.state, quorum.self)
  if (raft.kraftVersion() === 0) checkVotersKept(options, storedVoters)
  await loader.whenIdle()
  const bootstrapRecords = await checkedBootstrap(options, loader.image())

  const electionConfigs = electionConfigsOf(options.startup)
  const missingBrokers = new MissingBrokers({
    clock: doors.clock,
    self: quorum.self.id,
    dial: dialThrough(doors.net, doors.clock),
    logger,
  })
  const controller = new ActiveController({
    clock: doors.clock,
    random: doors.random,
    raft,
    interner: loader.interner,
    electionConfigs,
    silence: silenceRules(options.config, logger),
    ...(options.startup.isController && { missing: missingBrokers }),
    duties: dutyRules(options.config),
    recovery: recoveryRules(options.config, logger),
    activation: ({ features: { metadataVersion } }, isInTransaction) =>
      activationRecords({ metadataVersion, isInTransaction, bootstrapRecords, electionConfigs }),
  })
  loader.setController(controller)
  return new NodeMetadata({
    raft,
    loader,
    controller,
    leaders,
    missingBrokers,
    snapshots,
    uncleanElections,
    failure,
  })
}

/**
 * With two voters fewer this node could be elected without a voter that has all committed records, and the
 * others would be asked to give them up. One voter fewer is safe: any two majorities still overlap.
 */
function checkVotersKept(options: OpenMetadataOptions, stored: readonly NodeId[]): void {
  const { log, quorum, staticVoters } = options
  const listed = staticVoters.map(({ id }) => id)
  if (log.logEndOffset === 0 || !listed.includes(quorum.self.id)) return
  const dropped = stored.filter((id) => !listed.includes(id))
  if (dropped.length < 2) return
  throw new RaftVotersError(
    String(quorum.self.id),
    stored.map(String),
    `Its controller.quorum.voters leaves out ${dropped.join(', ')}, which would split the cluster: give all ` +
      `nodes the same list. If those voters are gone for good, take them out of currentVoters in ${log.path}/quorum-state`,
  )
}

/** A controller that was the only static voter stays that without `controller.quorum.voters`. */
function staticVotersOf(options: OpenMetadataOptions, stored: readonly NodeId[]): readonly Voter[] {
  const { endpoints, listenerName: name, self } = options.quorum
  const wasAlone = options.startup.isController && stored.length === 1 && stored[0] === self.id
  if (options.staticVoters.length === 0 && wasAlone) return [staticVoter(self.id, endpoints)]
  return options.staticVoters
    .map(({ host, id, port }) => staticVoter(id, [{ name, host, port }]))
    .sort((one, other) => one.id - other.id)
}

function openQuorum(
  options: OpenMetadataOptions,
  staticVoters: readonly Voter[],
  onFailure: (error: Error) => void,
): RaftNode {
  const { doors, log, logger, nodeDirectories, quorum, tools, transport } = options
  const isJoining = options.config.flag('controller.quorum.auto.join.enable')
  return new RaftNode({
    ...doors,
    logger,
    tools,
    config: { ...quorum, isJoining, kraftVersionMax: KRAFT_VERSION_MAX },
    log,
    staticVoters,
    ...(nodeDirectories && { formerDirectories: nodeDirectories }),
    appendLingerMs: options.appendLingerMs,
    retention: options.snapshots.retention,
    transport,
    onFailure,
  })
}

/** Known by its id, whatever its directory. */
function staticVoter(id: NodeId, endpoints: Voter['endpoints']): Voter {
  return {
    id,
    directoryId: ZERO_UUID,
    endpoints,
    kraftVersionMin: 0,
    kraftVersionMax: KRAFT_VERSION_MAX,
  }
}

/** The records for an empty log, once the levels that the node will run at are found to be supported. */
async function checkedBootstrap(
  options: OpenMetadataOptions,
  image: MetadataImage,
): Promise<readonly MetadataRecord[]> {
  const { directory, doors, log, toleratesFeatures, tools } = options
  const isLoaded = image.features.metadataVersion > 0
  const records = isLoaded ? [] : await readBootstrap(doors.disk, directory, tools)
  try {
    checkFeatures(isLoaded ? image.features : featuresOf(records), toleratesFeatures)
  } catch (error) {
    if (!(error instanceof FeatureLevelError)) throw error
    // A node of several has loaded only a snapshot so far, or nothing: the level may have been lowered since.
    const latest = await levelsAtLogEnd(image, log, doors.clock, tools)
    if (latest.metadataVersion === 0) throw error
    checkFeatures(latest, toleratesFeatures)
  }
  return records
}

function featuresOf(records: readonly MetadataRecord[]): MetadataImage['features'] {
  const builder = new MetadataDeltaBuilder(emptyImage, new ListInterner())
  for (const record of records) builder.replay(record, 0)
  const { features } = builder.build(emptyImage.offset, emptyImage.leaderEpoch).image
  const level = featureLevel(records, METADATA_VERSION)
  const levels = new Map([...features.levels, [METADATA_VERSION, level] as const])
  return { metadataVersion: level, levels }
}
