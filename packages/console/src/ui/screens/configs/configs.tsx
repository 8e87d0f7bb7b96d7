import { useState } from 'preact/hooks'
import type { ConfigOwner, ConfigRow, ConfigValue } from '../../../api/configs/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Button, IconButton } from '../../components/button.tsx'
import { samsaCommand } from '../../components/command.tsx'
import { FormDialog } from '../../components/dialog.tsx'
import { Checkbox, TextField } from '../../components/fields.tsx'
import { formatBytes, formatDuration } from '../../components/format.ts'
import { takeRows } from '../../components/local-page.ts'
import { Card } from '../../components/page.tsx'
import { EmptyState, Loaded, Notice } from '../../components/states.tsx'
import { type Column, Pager, Table, TableSearch } from '../../components/table.tsx'
import { Dotted } from '../../components/values.tsx'
import { showToast } from '../../components/toast.tsx'
import { useQuery, write } from '../../frame/query.ts'
import { queryParam, setQuery } from '../../frame/router.ts'
import './configs.css'

const INT64_MAX = '9223372036854775807'

const sourceLabels: Readonly<Record<string, string>> = {
  DYNAMIC_TOPIC_CONFIG: 'This topic',
  DYNAMIC_GROUP_CONFIG: 'This group',
  DYNAMIC_BROKER_CONFIG: 'Broker, dynamic',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'All brokers',
  STATIC_BROKER_CONFIG: 'Broker config',
  DEFAULT_CONFIG: 'Default',
}

/** Keys whose change can make the brokers delete records. */
const DELETING_KEYS = /(^|\.)(retention\.(ms|bytes|minutes|hours)|cleanup\.policy)$/

/** Whether a new value may keep fewer records. Only a limit that certainly does not fall is harmless. */
function mayDelete({ name, value }: ConfigRow, next: string | null | undefined): boolean {
  if (!DELETING_KEYS.test(name) || next === value || next === '-1' || next === INT64_MAX)
    return false
  const isLimit = (text: string | null | undefined): text is string => /^\d+$/.test(text ?? '')
  return !(isLimit(value) && isLimit(next) && BigInt(next) >= BigInt(value))
}

/** Puts a number of milliseconds or bytes in words. */
function explain(name: string, value: string | null): string | undefined {
  if (value === INT64_MAX || (value === '-1' && /^(log\.)?retention\./.test(name)))
    return 'no limit'
  if (!/^\d{4,}$/.test(value ?? '')) return undefined
  return name.endsWith('.ms')
    ? formatDuration(Number(value))
    : name.endsWith('.bytes')
      ? formatBytes(Number(value))
      : undefined
}

function Value({ row: { name, value, isSensitive } }: { row: ConfigRow }) {
  if (!value)
    return (
      <span class="muted">{isSensitive ? 'Hidden' : value === null ? 'Not set' : 'Empty'}</span>
    )
  const words = explain(name, value)
  return (
    <span class="row">
      <code class="config-text">
        <Dotted text={value} />
      </code>{' '}
      {words && <small>({words})</small>}
    </span>
  )
}

function Source({ row: { source, isOwn, inherited } }: { row: ConfigRow }) {
  const label = sourceLabels[source] ?? source
  if (source === 'DEFAULT_CONFIG')
    return (
      <span class="muted" title={source}>
        {label}
      </span>
    )
  return (
    <Badge
      tone={isOwn ? 'info' : 'neutral'}
      title={isOwn || !inherited ? source : `${source}: ${inherited.name}`}
    >
      {label}
    </Badge>
  )
}

function listColumns(setEdited: (row: ConfigRow) => void): readonly Column<ConfigRow>[] {
  return [
    {
      label: 'Key',
      cell: ({ name }) => (
        <span class="config-text">
          <Dotted text={name} />
        </span>
      ),
    },
    { label: 'Value', cell: (row) => <Value row={row} /> },
    { label: 'Source', isSecondary: true, cell: (row) => <Source row={row} /> },
    {
      label: 'Edit',
      isNumeric: true,
      cell: (row) =>
        row.isReadOnly ? (
          <small title="Changing this key needs a restart">Read-only</small>
        ) : (
          <IconButton
            writes
            icon="edit"
            label={`Edit ${row.name}`}
            onClick={() => setEdited(row)}
          />
        ),
    },
  ]
}

/** The configs of a topic, a group or a broker. Those that are not defaults come first. */
/** Among the defaults, keys that start with `firstPrefix` come first. */
export function Configs({ firstPrefix = '', ...owner }: ConfigOwner & { firstPrefix?: string }) {
  const query = useQuery('configs.get', { type: owner.type, name: owner.name })
  const [edited, setEdited] = useState<ConfigRow>()
  const search = (queryParam('q') ?? '').toLowerCase()
  const hidesDefaults = queryParam('changed') === 'true'
  const rankOf = ({ isOwn, name, source }: ConfigRow): number =>
    isOwn ? 0 : source !== 'DEFAULT_CONFIG' ? 1 : name.startsWith(firstPrefix) ? 2 : 3
  const isShown = (row: ConfigRow): boolean =>
    `${row.name}=${row.value ?? ''}`.toLowerCase().includes(search) &&
    !(hidesDefaults && rankOf(row) >= 2)
  const columns = listColumns(setEdited)
  return (
    <Loaded query={query}>
      {({ rows }) => {
        const page = takeRows(
          rows.filter(isShown).sort((one, other) => rankOf(one) - rankOf(other)),
        )
        return (
          <Card
            actions={
              <>
                <TableSearch label="Search configs" />
                <Checkbox
                  label="Hide defaults"
                  value={hidesDefaults}
                  onChange={(changed) => setQuery({ changed, page: undefined })}
                />
              </>
            }
          >
            <div class="config-table">
              <Table
                label="Configs"
                columns={columns}
                rows={page.rows}
                keyOf={({ name }) => name}
                empty={
                  <EmptyState icon="search" title="No config matches">
                    <Button onClick={() => setQuery({ q: undefined, changed: undefined })}>
                      Show all configs
                    </Button>
                  </EmptyState>
                }
              />
            </div>
            <Pager page={page} />
            {edited && (
              <EditDialog owner={owner} row={edited} onClose={() => setEdited(undefined)} />
            )}
          </Card>
        )
      }}
    </Loaded>
  )
}

function describeInherited(inherited: ConfigValue | null): string {
  if (!inherited?.value) return 'Reset to the default'
  return `Reset to the inherited value, ${explain(inherited.name, inherited.value) ?? `${inherited.name}=${inherited.value}`}`
}

function EditDialog({
  owner: { type, name },
  row,
  onClose,
}: {
  owner: ConfigOwner
  row: ConfigRow
  onClose: () => void
}) {
  const key = row.name
  const [text, setText] = useState(row.value ?? '')
  const [typed, setTyped] = useState('')
  const [isReset, setReset] = useState(false)
  const value = isReset ? null : row.isSensitive ? text : text.trim()
  // An empty field is never sent: it must not become 0, or overwrite a hidden value.
  const isReady = value === null || (value !== '' && value !== row.value)
  // A command would show the secret, or set a placeholder in its place.
  const hasCommand = value === null || (value !== '' && !row.isSensitive)
  const isDeleting = isReady && mayDelete(row, value ?? row.inherited?.value)
  return (
    <FormDialog
      title={`Edit ${key}`}
      action="Save"
      command={hasCommand ? samsaCommand('alterConfig', { type, name }, key, value) : undefined}
      isDestructive={isDeleting}
      isReady={isReady && (!isDeleting || typed === name)}
      onClose={onClose}
      onSubmit={() =>
        write('configs.alter', { type, name, key, value }).then(() =>
          showToast(`${isReset ? 'Reset' : 'Saved'} ${key}`),
        )
      }
    >
      {!isReset && (
        <TextField
          label="Value"
          isSecret={row.isSensitive}
          value={text}
          onChange={setText}
          hint={explain(key, value) ?? 'Only this key is changed.'}
        />
      )}
      {row.isOwn && (
        <Checkbox label={describeInherited(row.inherited)} value={isReset} onChange={setReset} />
      )}
      {isDeleting && (
        <>
          <Notice tone="danger">
            The brokers delete the records that the new setting does not keep. Changing it back does
            not restore them. The current value is{' '}
            {explain(key, row.value) ?? row.value ?? 'not set'}.
          </Notice>
          <TextField label={`Type “${name}” to confirm`} value={typed} onChange={setTyped} />
        </>
      )}
    </FormDialog>
  )
}
