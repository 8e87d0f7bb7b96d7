import { formatCount, partitionNameOf } from '@samsa/base'
import type { Admin } from '@samsa/client'
import { pollUntil, METADATA_LAG_MS_MAX } from '../admin/poll-until.ts'
import { parseNodeId } from '../admin/node-id.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag, word } from '../frame/option.ts'
import { readPlacement } from '../moves/read-placement.ts'

export const brokerUnregisterCommand: Command = command({
  words: { id: word('ID', 'the broker ID') },
  options: {
    force: flag({ about: 'unregister the broker even if it is running or has replicas' }),
    ...brokerOptions,
  },
  notes: `A decommissioned broker that is still registered gets replicas of new topics if there are too few other brokers, and
blocks upgrades to feature levels that it did not support. An unregistered broker registers again when it starts.`,
  examples: [{ line: 'samsa broker unregister 3' }],

  async run({ words, options, terminal }) {
    const brokerId = parseNodeId(words.id)
    const wasRegistered = await withAdmin(terminal, options, async (admin) => {
      const { brokers } = await admin.describeCluster({ includesFenced: true })
      if (!options.force)
        await pollUntil(METADATA_LAG_MS_MAX, () => checkUnregister(admin, brokerId))
      await admin.unregisterBroker(brokerId)
      return brokers.some(({ nodeId }) => nodeId === brokerId)
    })
    await terminal.print(
      wasRegistered
        ? `Unregistered broker ${brokerId}.\n`
        : `Broker ${brokerId} is not registered.\n`,
    )
    return ExitCode.done
  },
})

async function checkUnregister(admin: Admin, brokerId: number): Promise<string | undefined> {
  const { brokers, assignments, inProgress } = await readPlacement(admin)
  const held = new Set([
    ...assignments.filter(({ replicas }) => replicas.includes(brokerId)).map(partitionNameOf),
    ...inProgress.filter(({ from }) => from.includes(brokerId)).map(partitionNameOf),
  ])
  if (held.size > 0) {
    return `broker ${brokerId} still has ${formatCount(held.size, 'replica')}: run "samsa broker empty ${brokerId}" first.`
  }
  const isRunning = brokers.some(({ nodeId, isFenced }) => nodeId === brokerId && !isFenced)
  return isRunning ? `broker ${brokerId} is still running: stop it first.` : undefined
}
