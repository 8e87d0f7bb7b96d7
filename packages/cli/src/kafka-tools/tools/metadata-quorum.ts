import { existsSync } from 'node:fs'
import { addressText, uuid, type Uuid, ZERO_UUID } from '@samsa/base'
import type { QuorumDescription, QuorumReplica } from '@samsa/client'
import { pollUntil } from '../../admin/poll-until.ts'
import { CommandError } from '../../frame/command-error.ts'
import { ExitCode } from '../../frame/exit-code.ts'
import {
  bootstrapControllerOption,
  bootstrapServerOption,
  commandConfigOption,
  readClientProperties,
  withToolAdmin,
} from '../connect-tool.ts'
import { formatTable } from '../format-table.ts'
import { JavaException, toJavaException } from '../java-exception.ts'
import type { Tool, ToolContext } from '../tool.ts'
import { readNewVoter } from './metadata-quorum-voter.ts'

const ELECTION_MS_MAX = 30_000
const bootstrap = { group: 'bootstrap', isRequired: true }
const dryRun = { about: 'print what would be done, and change nothing' }

export const metadataQuorumTool: Tool = {
  about: 'describe the KRaft quorum, or add or remove a voter',
  parser: 'argparse4j',
  options: {
    'bootstrap-server': { ...bootstrapServerOption, ...bootstrap },
    'bootstrap-controller': { ...bootstrapControllerOption, ...bootstrap },
    'command-config': commandConfigOption,
  },
  subcommands: {
    describe: {
      about: 'describe the KRaft quorum',
      options: {
        status: { about: 'print a summary' },
        replication: { about: 'print the progress of each voter and observer' },
        'human-readable': { about: 'with --replication, print ages instead of timestamps' },
      },
    },
    'add-controller': {
      about: 'add the controller whose server.properties is given as --command-config',
      options: { 'dry-run': dryRun },
    },
    'remove-controller': {
      about: 'remove a voter from the KRaft quorum',
      options: {
        'controller-id': {
          value: 'ID',
          about: "the controller's node ID",
          aliases: ['i'],
          type: 'Integer',
          isRequired: true,
        },
        'controller-directory-id': {
          value: 'ID',
          about: "the ID of the controller's metadata directory",
          aliases: ['d'],
          isRequired: true,
        },
        'dry-run': dryRun,
        unregister: { about: 'also unregister the controller' },
      },
    },
  },

  async run(context) {
    const { args } = context
    const path = args.text('command-config')
    if (path !== undefined && !existsSync(path)) {
      throw new CommandError(`Properties file ${path} does not exist.`)
    }
    if (args.subcommand === 'describe') await describe(context)
    else if (args.subcommand === 'add-controller') await addController(context, path)
    else await removeController(context)
    return ExitCode.done
  },
}

async function describe(context: ToolContext): Promise<void> {
  const { args, print } = context
  const [isStatus, isReadable] = [args.has('status'), args.has('human-readable')]
  if (isStatus === args.has('replication')) {
    throw new CommandError(
      isStatus
        ? 'Only one of --status or --replication should be specified with describe sub-command'
        : 'One of --status or --replication must be specified with describe sub-command',
    )
  }
  if (isStatus && isReadable) {
    throw new CommandError('The option --human-readable is only supported along with --replication')
  }
  const call = isStatus ? 'listNodes' : 'describeMetadataQuorum'
  await withToolAdmin(context, { call }, async (admin) => {
    const quorum = await admin.describeQuorum()
    const leader = quorum.voters.find(({ replicaId }) => replicaId === quorum.leaderId)
    if (leader === undefined) {
      throw new CommandError(
        `The leader, node ${quorum.leaderId}, is not a voter. Try again after the election.`,
      )
    }
    if (!isStatus) return print(formatReplication(quorum, leader, isReadable))
    const listsControllers = args.has('bootstrap-controller')
    const { clusterId } = await admin.describeCluster({ listsControllers })
    return print(formatStatus(clusterId, quorum, leader))
  })
}

function formatReplication(
  { voters, observers }: QuorumDescription,
  leader: QuorumReplica,
  isReadable: boolean,
): string {
  const formatTime = (ms: number): string | number =>
    ms === -1 || !isReadable ? ms : formatAge(ms)
  const toRow = (replica: QuorumReplica, status: string): readonly (string | number)[] => [
    replica.replicaId,
    replica.directoryId,
    replica.logEndOffset,
    leader.logEndOffset - replica.logEndOffset,
    formatTime(replica.lastFetchTimestamp),
    formatTime(replica.lastCaughtUpTimestamp),
    status,
  ]
  return formatTable(
    'NodeId DirectoryId LogEndOffset Lag LastFetchTimestamp LastCaughtUpTimestamp Status'.split(
      ' ',
    ),
    [
      toRow(leader, 'Leader'),
      ...voters.filter((voter) => voter !== leader).map((voter) => toRow(voter, 'Follower')),
      ...observers.map((observer) => toRow(observer, 'Observer')),
    ],
  )
}

function formatAge(timestampMs: number): string {
  const nowMs = Date.now()
  if (timestampMs <= nowMs) return `${nowMs - timestampMs} ms ago`
  throw new JavaException(
    'org.apache.kafka.common.KafkaException',
    `Error while computing relative time, possible drift in system clock. The time here is ${nowMs}, but the leader reported ${timestampMs}.`,
  )
}

function formatStatus(clusterId: string, quorum: QuorumDescription, leader: QuorumReplica): string {
  const slowest = quorum.voters.reduce((one, other) =>
    other.logEndOffset < one.logEndOffset ? other : one,
  )
  const [leaderMs, slowestMs] = [leader.lastCaughtUpTimestamp, slowest.lastCaughtUpTimestamp]
  const lagMs = leaderMs === -1 || slowestMs === -1 ? -1 : leaderMs - slowestMs
  const formatReplicas = (replicas: readonly QuorumReplica[]): string =>
    `[${replicas.map((replica) => formatReplica(quorum, replica)).join(', ')}]`
  return Object.entries({
    ClusterId: clusterId,
    LeaderId: quorum.leaderId,
    LeaderEpoch: quorum.leaderEpoch,
    HighWatermark: quorum.highWatermark,
    MaxFollowerLag: leader.logEndOffset - slowest.logEndOffset,
    MaxFollowerLagTimeMs: slowest === leader ? 0 : lagMs,
    CurrentVoters: formatReplicas(quorum.voters),
    CurrentObservers: formatReplicas(quorum.observers),
  })
    .map(([label, value]) => `${`${label}:`.padEnd(24)}${value}`)
    .join('\n')
}

function formatReplica(
  { listeners }: QuorumDescription,
  { replicaId, directoryId }: QuorumReplica,
): string {
  const endpoints = (listeners?.get(replicaId) ?? []).map(
    (it) => `"${it.name}://${addressText(it)}"`,
  )
  const fields = [
    `"id": ${replicaId}`,
    ...(directoryId === ZERO_UUID ? [] : [`"directoryId": "${directoryId}"`]),
    ...(endpoints.length === 0 ? [] : [`"endpoints": [${endpoints.join(', ')}]`]),
  ]
  return `{${fields.join(', ')}}`
}

async function addController(context: ToolContext, path: string | undefined): Promise<void> {
  if (path === undefined) {
    throw new CommandError(
      'You must supply the configuration file of the controller you are adding when using add-controller.',
    )
  }
  const properties = await readClientProperties(path)
  const voter = await readNewVoter(properties)
  const isDryRun = context.args.has('dry-run')
  if (!isDryRun) {
    await withToolAdmin(context, { call: 'addRaftVoter', properties }, (admin) =>
      admin.addRaftVoter(voter),
    )
  }
  const endpoints = voter.listeners.map((it) => `${it.name}://${addressText(it)}`).join(', ')
  context.print(
    `${isDryRun ? 'DRY RUN of adding' : 'Added'} controller ${voter.replicaId} with directory id ${voter.directoryId} and endpoints: ${endpoints}`,
  )
}

async function removeController(context: ToolContext): Promise<void> {
  const { args, print } = context
  const replicaId = args.number('controller-id')!
  if (replicaId < 0) throw new CommandError(`Invalid negative --controller-id: ${replicaId}`)
  const directoryId = parseDirectoryId(args.text('controller-directory-id')!)
  const unregisters = args.has('unregister')
  const controller = `KRaft controller ${replicaId}`
  if (args.has('dry-run')) {
    print(`DRY RUN of removing ${controller} with directory id ${directoryId}`)
    if (unregisters) print(`DRY RUN of unregistering ${controller}`)
    return
  }
  const explain = (action: string, cause: Error): CommandError =>
    new CommandError(
      `Failed to ${action} ${replicaId}: ${toJavaException(cause).message.replace(/\.$/, '')}. To only unregister it, run \`kafka-cluster.sh unregister-controller --id ${replicaId}\`.`,
      { cause },
    )
  await withToolAdmin(context, { call: 'removeRaftVoter' }, (admin) =>
    admin.removeRaftVoter({ replicaId, directoryId }),
  ).catch((error: Error) => {
    const isNoDynamicVoter = /\.(UnsupportedVersion|VoterNotFound)Exception$/.test(
      toJavaException(error).className,
    )
    throw unregisters && isNoDynamicVoter ? explain('remove KRaft voter', error) : error
  })
  print(`Removed ${controller} with directory id ${directoryId}`)
  if (!unregisters) return
  await unregisterRemoved(context, replicaId).catch((error: Error) => {
    throw explain('unregister controller', error)
  })
  print(`Unregistered ${controller}`)
}

/** A removed leader remains the active controller until it has resigned, and does not unregister itself. */
async function unregisterRemoved(context: ToolContext, id: number): Promise<void> {
  const connection = { call: 'unregisterController' }
  await withToolAdmin(context, connection, (admin) =>
    pollUntil(ELECTION_MS_MAX, async () => {
      const leaderId = context.args.has('bootstrap-controller')
        ? (await admin.describeCluster({ listsControllers: true })).controllerId
        : (await admin.describeQuorum()).leaderId
      return leaderId >= 0 && leaderId !== id ? undefined : 'no other controller became active.'
    }),
  )
  // With --bootstrap-controller, only a new connection goes to the new active controller.
  await withToolAdmin(context, connection, (admin) => admin.unregisterController(id))
}

function parseDirectoryId(text: string): Uuid {
  if (/^[\w-]{22}(==)?$/.test(text))
    return uuid(Buffer.from(text, 'base64url').toString('base64url'))
  throw new CommandError(
    `Failed to parse --controller-directory-id: ${text} is not a base64 UUID. Copy the ID from "describe --status".`,
  )
}
