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

const idWord = word('ID', "the controller's node ID")

export const controllerAddCommand: Command = command({
  words: {
    id: idWord,
    listeners: words(
      'LISTENER',
      "the controller's listeners as other nodes reach them: NAME://HOST:PORT",
    ),
  },
  options: brokerOptions,
  notes: `The controller must be running and formatted with --no-initial-controllers. It becomes a voter once it has caught
up. The cluster must be at kraft.version 1.`,
  examples: [{ line: 'samsa controller add 4 CONTROLLER://node-4:9093' }],

  async run({ words: given, options, terminal }) {
    const replicaId = nodeIdOf(given.id)
    const listeners = given.listeners.map(listenerOf)
    const voters = await withAdmin(terminal, options, async (admin) => {
      const { quorum, replica } = await follower(admin, replicaId, options.timeout)
      if (quorum.voters.includes(replica)) return idsOf(quorum)
      if (idsOf(quorum).includes(replicaId)) {
        throw new CommandError(
          `controller ${replicaId} is already a voter with a previous directory ID: run samsa controller remove ${replicaId} first.`,
        )
      }
      const add = (): Promise<void> => admin.addRaftVoter({ ...replica, listeners })
      return changed(admin, add, (ids) => ids.includes(replicaId))
    })
    await terminal.print(`Controller ${replicaId} is a voter. Voters: ${voters.join(', ')}.\n`)
    return ExitCode.done
  },
})

export const controllerRemoveCommand: Command = command({
  words: { id: idWord },
  options: brokerOptions,
  notes: `The controller may be offline. A running controller continues as an observer, and as a broker if it has that role.
The command fails if the remaining voters would have no majority online.`,
  examples: [{ line: 'samsa controller remove 3' }],

  async run({ words: given, options, terminal }) {
    const replicaId = nodeIdOf(given.id)
    const voters = await withAdmin(terminal, options, async (admin) => {
      const quorum = await dynamicQuorum(admin)
      const voter = quorum.voters.find((it) => it.replicaId === replicaId)
      if (voter === undefined) return idsOf(quorum)
      // Retried because a newly elected leader has not received a fetch from any voter yet.
      await lookUntil(METADATA_LAG_MS_MAX, async () =>
        complaintAboutRemoving(await admin.describeQuorum(), replicaId),
      )
      const remove = (): Promise<void> => admin.removeRaftVoter(voter)
      return changed(admin, remove, (ids) => !ids.includes(replicaId))
    })
    await terminal.print(`Controller ${replicaId} is not a voter. Voters: ${voters.join(', ')}.\n`)
    return ExitCode.done
  },
})

const idsOf = (quorum: QuorumDescription): number[] => votersOf(quorum).map(({ nodeId }) => nodeId)

function listenerOf(text: string): NewVoter['listeners'][number] {
  const [, name, address] = /^(\w+):\/\/([^,]+:\d+)$/.exec(text) ?? []
  if (name === undefined || address === undefined) {
    throw new UsageError(
      `"${text}" is not a valid listener; expected a value such as CONTROLLER://node-4:9093.`,
    )
  }
  return { name: name.toUpperCase(), ...addressesOf(address, 'LISTENER')[0]! }
}

async function dynamicQuorum(admin: Admin): Promise<QuorumDescription> {
  const quorum = await admin.describeQuorum()
  if (quorum.voters.every(({ directoryId }) => directoryId !== ZERO_UUID)) return quorum
  throw new CommandError(
    'the quorum is static (controller.quorum.voters). To change voters, run samsa cluster upgrade --feature kraft.version=1.',
  )
}

/** Waits until the node with this ID fetches from the quorum leader. */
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
    return `controller ${replicaId} is not fetching the metadata log: start it and check its log.`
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

/**
 * Applies a voter change and returns the voter IDs. If a response is lost, the retry is rejected, so an error is
 * ignored if the quorum has the intended voters.
 */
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
