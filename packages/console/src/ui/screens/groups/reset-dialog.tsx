import { useState } from 'preact/hooks'
import type {
  GroupDetails,
  ResetKind,
  ResetMove,
  ResetPlan,
  ResetQuery,
} from '../../../api/groups/types.ts'
import { samsaCommand } from '../../components/command.tsx'
import { FormDialog } from '../../components/dialog.tsx'
import { Select, TextField } from '../../components/fields.tsx'
import { formatInteger, formatPlural, formatTime } from '../../components/format.ts'
import { Loading, Notice } from '../../components/states.tsx'
import { type Column, Table } from '../../components/table.tsx'
import { showToast } from '../../components/toast.tsx'
import { Offset } from '../../components/values.tsx'
import { useQuery, write } from '../../frame/query.ts'

const HOUR_MS = 3_600_000

const kinds = [
  ['', 'Choose a position'],
  ['earliest', 'The start'],
  ['latest', 'The end'],
  ['time', 'A time'],
  ['offset', 'An offset'],
  ['shift', 'A shift'],
] as const
const valueFields = {
  time: { label: 'Time', hint: 'In your time zone, such as 2026-05-01 09:30' },
  offset: { label: 'Offset', hint: 'The next offset to read' },
  shift: { label: 'Shift by', hint: 'A negative number moves back' },
}

const changeOf = ({ before, after }: ResetMove): bigint => BigInt(after) - BigInt(before ?? after)

const columns: readonly Column<ResetMove>[] = [
  {
    label: 'Partition',
    cell: ({ topic, partition }) => (
      <span class="group-text">
        {topic}-{partition}
      </span>
    ),
  },
  {
    label: 'Now',
    isNumeric: true,
    cell: ({ before }) =>
      before === null ? <span class="muted">None</span> : <Offset value={before} />,
  },
  { label: 'New', isNumeric: true, cell: ({ after }) => <Offset value={after} /> },
  { label: 'Effect', isNumeric: true, isSecondary: true, cell: describeEffect },
]

function describeEffect(move: ResetMove): string {
  const change = changeOf(move)
  if (change === 0n) return move.before === null ? 'Starts here' : 'None'
  return change < 0n ? `Reads ${formatInteger(-change)} again` : `Skips ${formatInteger(change)}`
}

export function StopMembers({ group: { members } }: { group: GroupDetails }) {
  if (members.length === 0) return null
  return (
    <Notice tone="warning">
      The group has {formatPlural(members.length, 'active member')}. Stop its consumers first; this
      dialog updates when they have left.
    </Notice>
  )
}

/** Returns undefined unless the text is complete and valid. */
function parseValue(to: ResetKind, text: string): string | undefined {
  if (to !== 'time')
    return (to === 'shift' ? /^-?\d{1,15}$/ : /^\d{1,15}$/).test(text) ? text : undefined
  const ms = new Date(text.replace(' ', 'T')).getTime()
  // `Date` turns 31 February into a day of March, and reads a date without a time as UTC.
  return text.length >= 16 && ms >= 0 && formatTime(ms).startsWith(text) ? String(ms) : undefined
}

function buildCommand(query: ResetQuery): string | undefined {
  const value = query.to === 'time' ? new Date(Number(query.value)).toISOString() : query.value
  return samsaCommand('resetGroup', { ...query, value })
}

/** The empty string selects all topics, or all partitions. */
interface Scope {
  readonly topic: string
  readonly partition: string
}

function ScopeFields({
  group: { topics, partitions },
  scope,
  setScope,
}: {
  group: GroupDetails
  scope: Scope
  setScope: (scope: Scope) => void
}) {
  const ofTopic = partitions
    .filter(({ topic }) => topic === scope.topic)
    .map(({ partition }) => String(partition))
  return (
    <div class="field-row">
      <Select
        label="Topic"
        value={scope.topic}
        onChange={(topic) => setScope({ topic, partition: '' })}
        options={[['', 'All topics'], ...topics.map((it) => [it, it] as const)]}
      />
      {scope.topic && (
        <Select
          label="Partition"
          value={scope.partition}
          onChange={(partition) => setScope({ ...scope, partition })}
          options={[['', 'All partitions'], ...ofTopic.map((it) => [it, it] as const)]}
        />
      )}
    </div>
  )
}

export function ResetDialog({ group, onClose }: { group: GroupDetails; onClose: () => void }) {
  const { groupId, members } = group
  const [scope, setScope] = useState({ topic: '', partition: '' })
  // No position is chosen at first, so that one stray click cannot rewind the whole group.
  const [target, setTarget] = useState<{ to: ResetKind | ''; text: string }>({
    to: '',
    text: '',
  })
  const { to, text } = target
  const field = to === '' || to === 'earliest' || to === 'latest' ? undefined : valueFields[to]
  const value = to === '' ? undefined : field && parseValue(to, text.trim())
  const input: ResetQuery | undefined =
    to === '' || (field && value === undefined)
      ? undefined
      : {
          groupId,
          topic: scope.topic || undefined,
          partition: scope.partition ? Number(scope.partition) : undefined,
          to,
          value,
        }
  const { data: plan, problem } = useQuery(
    'groups.previewReset',
    members.length === 0 ? input : undefined,
    { isPreview: true },
  )
  const moves = plan?.moves ?? []
  const chooseKind = (kind: ResetKind | ''): void =>
    setTarget({
      to: kind,
      text: kind === 'time' ? formatTime(Date.now() - HOUR_MS).slice(0, 16) : '',
    })
  return (
    <FormDialog
      title={`Reset the offsets of ${groupId}`}
      action={moves.length === 0 ? 'Reset' : `Reset ${formatPlural(moves.length, 'offset')}`}
      command={input && buildCommand(input)}
      isDestructive
      isReady={moves.length > 0 && problem === undefined}
      onClose={onClose}
      onSubmit={() =>
        write('groups.reset', { groupId, moves }).then(() =>
          showToast(`Reset ${formatPlural(moves.length, 'offset')} of ${groupId}`),
        )
      }
    >
      <StopMembers group={group} />
      <ScopeFields group={group} scope={scope} setScope={setScope} />
      <div class="field-row">
        <Select label="Reset to" value={to} options={kinds} onChange={chooseKind} />
        {field && (
          <TextField
            {...field}
            value={text}
            onChange={(typed) => setTarget({ to, text: typed })}
            error={text !== '' && value === undefined ? `Not valid. ${field.hint}` : undefined}
          />
        )}
      </div>
      {problem ? (
        <Notice tone="danger">{problem.message}</Notice>
      ) : plan ? (
        <Preview {...plan} />
      ) : (
        input && members.length === 0 && <Loading />
      )}
    </FormDialog>
  )
}

function Preview({ moves, warnings }: ResetPlan) {
  if (moves.length === 0) return <Notice>The group has no offsets to reset.</Notice>
  const sum = (sign: bigint): bigint =>
    moves.reduce(
      (total, move) => (changeOf(move) * sign > 0n ? total + changeOf(move) * sign : total),
      0n,
    )
  const effects = [
    sum(-1n) > 0n && `The group will read up to ${formatPlural(sum(-1n), 'record')} again.`,
    sum(1n) > 0n && `The group will skip up to ${formatPlural(sum(1n), 'record')}.`,
    ...warnings,
  ].filter(Boolean)
  return (
    <>
      <div class="group-preview">
        <Table
          label="Preview"
          columns={columns}
          rows={moves}
          keyOf={({ topic, partition }) => `${topic}-${partition}`}
          empty={null}
        />
      </div>
      {effects.length > 0 && <Notice tone="warning">{effects.join(' ')}</Notice>}
    </>
  )
}
