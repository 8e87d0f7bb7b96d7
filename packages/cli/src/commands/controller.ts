import { ZERO_UUID } from '@samsa/base'
import type { Admin, NewVoter, QuorumDescription, QuorumReplica } from '@samsa/client'
import { fetchedSince } from '../admin/fetched-since.ts'
import { votersOf } from '../admin/health.ts'
import { lookUntil, METADATA_LAG_MS_MAX } from '../admin/look-until.ts'
import { nodeIdOf } from '../admin/node-id.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { addressesOf, brokerOptions } from '../broker-options.ts'
import { CommandError } from '../command-error.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { word, words } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'

const idWord = word('ID', 'its node id')

export const controllerAddCommand: Command = command({
  words: {
    id: idWord,
    listeners: words('LISTENER', 'where the other nodes reach it, as NAME://HOST:PORT'),
  },
  options: brokerOptions,
  notes: `The controller has to run, formatted with --no-initial-controllers; it gets its vote once it has caught up. The
cluster needs kraft.version 1.`,
  examples: [{ line: 'samsa controller add 4 CONTROLLER://node-4:9093' }],

  async run({ words: given, options, terminal }) {
    const replicaId = nodeIdOf(given.id)
    const listeners = given.listeners.map(listenerOf)
    const voters = await withAdmin(terminal, options, async (admin) => {
      const { quorum, replica } = await follower(admin, replicaId, options.timeout)
      if (quorum.voters.includes(replica)) return idsOf(quorum)
      if (idsOf(quorum).includes(replicaId)) {
        throw new CommandError(
          `controller ${replicaId} votes with a former directory: samsa controller remove ${replicaId} comes first.`,
        )
      }
      const add = (): Promise<void> => admin.addRaftVoter({ ...replica, listeners })
      return changed(admin, add, (ids) => ids.includes(replicaId))
    })
    await terminal.print(`Controller ${replicaId} votes. Voters: ${voters.join(', ')}.\n`)
    return ExitCode.done
  },
})

export const controllerRemoveCommand: Command = command({
  words: { id: idWord },
  options: brokerOptions,
  notes: `The controller may be down. One that runs goes on as an observer, and as a broker where it is one. Refused where
the voters that are left would have no majority.`,
  examples: [{ line: 'samsa controller remove 3' }],

  async run({ words: given, options, terminal }) {
    const replicaId = nodeIdOf(given.id)
    const voters = await withAdmin(terminal, options, async (admin) => {
      const quorum = await dynamicQuorum(admin)
      const voter = quorum.voters.find((it) => it.replicaId === replicaId)
      if (voter === undefined) return idsOf(quorum)
      // A leader that has just been elected has heard from no voter yet.
      await lookUntil(METADATA_LAG_MS_MAX, async () =>
        complaintAboutRemoving(await admin.describeQuorum(), replicaId),
      )
      const remove = (): Promise<void> => admin.removeRaftVoter(voter)
      return changed(admin, remove, (ids) => !ids.includes(replicaId))
    })
    await terminal.print(`Controller ${replicaId} has no vote. Voters: ${voters.join(', ')}.\n`)
    return ExitCode.done
  },
})

const idsOf = (quorum: QuorumDescription): number[] => votersOf(quorum).map(({ nodeId }) => nodeId)

function listenerOf(text: string): NewVoter['listeners'][number] {
  const [, name, address] = /^(\w+):\/\/([^,]+:\d+)$/.exec(text) ?? []
  if (name === undefined || address === undefined) {
    throw new UsageError(`"${text}" is no listener such as CONTROLLER://node-4:9093.`)
  }
  return { name: name.toUpperCase(), ...addressesOf(address, 'LISTENER')[0]! }
}

async function dynamicQuorum(admin: Admin): Promise<QuorumDescription> {
  const quorum = await admin.describeQuorum()
  if (quorum.voters.every(({ directoryId }) => directoryId !== ZERO_UUID)) return quorum
  throw new CommandError(
    'the voters are those of controller.quorum.voters. samsa cluster upgrade --feature kraft.version=1 lets them change.',
  )
}

/** Resolves once the node with that id has been seen to fetch. */
async function follower(
  admin: Admin,
  replicaId: number,
  msMax: number,
): Promise<{ quorum: QuorumDescription; replica: QuorumReplica }> {
  const before = await dynamicQuorum(admin)
  let quorum = before
  await lookUntil(msMax, async () => {
    quorum = await admin.describeQuorum()
    if (fetchedSince(before, quorum, replicaId) !== undefined) return undefined
    return `controller ${replicaId} does not follow the metadata log: start it, and see what it logs.`
  })
  return { quorum, replica: fetchedSince(before, quorum, replicaId)! }
}

function complaintAboutRemoving(quorum: QuorumDescription, replicaId: number): string | undefined {
  const left = votersOf(quorum).filter(({ nodeId }) => nodeId !== replicaId)
  const away = left.filter(({ isAway }) => isAway).map(({ nodeId }) => nodeId)
  if (left.length === 0) throw new CommandError(`controller ${replicaId} is the only voter.`)
  if (2 * away.length < left.length) return undefined
  return `without controller ${replicaId} the quorum would have no majority: first start or remove ${away.join(', ')}.`
}

/** Resolves with the voters. A change whose answer was lost is refused when it is asked again: the outcome counts. */
async function changed(
  admin: Admin,
  change: () => Promise<void>,
  isReached: (ids: readonly number[]) => boolean,
): Promise<readonly number[]> {
  try {
    await change()
  } catch (error) {
    if (!isReached(idsOf(await admin.describeQuorum()))) throw error
  }
  return idsOf(await admin.describeQuorum())
}
