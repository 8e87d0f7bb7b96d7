import type { Admin } from '@samsa/client'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { oneOf, stateOption } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, nullable, number, object, string } from '../frame/shape.ts'
import { table } from '../frame/table.ts'

const json = list(
  'the groups, sorted by ID',
  object('', {
    groupId: string('', 'billing'),
    type: string('the group type: classic, consumer, share or streams', 'classic'),
    state: string('the group state: Stable, Empty, PreparingRebalance, Reconciling, …', 'Stable'),
    protocolType: string('the protocol type: consumer, or another such as connect', 'consumer'),
    members: nullable(number('number of members; null if the group cannot be described', 2)),
    lag: nullable(
      number(
        'total lag of all partitions with a committed offset or start offset; null if there are none',
        17,
      ),
    ),
  }),
)

type Listed = (typeof json)['example'][number]

/** Kafka's state names for all group types. */
const knownStates = [
  'Stable',
  'Empty',
  'PreparingRebalance',
  'CompletingRebalance',
  'Assigning',
  'Reconciling',
  'NotReady',
  'Dead',
]

export const groupListCommand: Command = command({
  options: {
    state: stateOption(knownStates, 'list only groups in this state'),
    type: oneOf(['classic', 'consumer', 'share', 'streams'], {
      value: 'TYPE',
      about: 'list only groups of this type',
    }),
    ...outputOption,
    ...brokerOptions,
  },
  json,

  async run({ options, terminal }) {
    const groups = await withAdmin(terminal, options, (admin) =>
      listGroups(admin, options.state, options.type),
    )
    if (groups.length === 0) {
      const states = options.state.length === 0 ? '' : ` in state ${options.state.join(' or ')}`
      const type = options.type === undefined ? '' : `${options.type} `
      terminal.printMessage(`No ${type}groups found${states}.`)
    }
    await show(terminal, options.output, json, groups, (all) =>
      all.length === 0
        ? ''
        : table(
            ['GROUP', 'TYPE', 'STATE', 'MEMBERS', 'LAG'],
            all.map(({ groupId, type, state, members, lag }) => [
              groupId,
              type,
              state,
              members,
              lag,
            ]),
          ),
    )
    return ExitCode.done
  },
})

async function listGroups(
  admin: Admin,
  states: readonly string[],
  wantedType: string | undefined,
): Promise<readonly Listed[]> {
  // Brokers before Kafka 3.8 neither filter by type nor report it, and have only classic groups.
  const groups = (await admin.listGroups({ states })).filter(
    ({ type }) => wantedType === undefined || wantedType === (type || 'classic'),
  )
  const ids = groups.filter(({ type }) => type !== 'share').map(({ groupId }) => groupId)
  const shareIds = groups.filter(({ type }) => type === 'share').map(({ groupId }) => groupId)
  const [described, lags, describedShares, shareLags] = await Promise.all([
    admin.describeGroups(ids),
    admin.groupLag(ids),
    admin.describeShareGroups(shareIds),
    admin.listShareGroupOffsets(shareIds),
  ])
  return groups.map(({ groupId, type, state, protocolType }) => {
    const group = described.get(groupId) ?? describedShares.get(groupId)
    const lag = lags.get(groupId) ?? shareLags.get(groupId)
    const known = lag?.ok === true ? lag.value.flatMap((it) => it.lag ?? []) : []
    return {
      groupId,
      type,
      state,
      protocolType,
      members: group?.ok === true ? group.value.members.length : null,
      lag: known.length === 0 ? null : known.reduce((sum, it) => sum + it, 0),
    }
  })
}
