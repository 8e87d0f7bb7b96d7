import { useState } from 'preact/hooks'
import type { ConfigProperty, Connector } from '../../../api/connectors/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Button, IconButton } from '../../components/button.tsx'
import { samsaCommand } from '../../components/command.tsx'
import { FormDialog } from '../../components/dialog.tsx'
import { TextField } from '../../components/fields.tsx'
import { formatPlural } from '../../components/format.ts'
import { Card } from '../../components/page.tsx'
import { Notice } from '../../components/states.tsx'
import { type Column, Table } from '../../components/table.tsx'
import { Dotted } from '../../components/values.tsx'
import { showToast } from '../../components/toast.tsx'
import { useQuery, write } from '../../frame/query.ts'
import { navigate, pathTo } from '../../frame/router.ts'
import type { ScreenProps } from '../../frame/screen.ts'
import { ConnectorPage } from './connector-page.tsx'

/** The keys that the user has changed; null for a removed one. The others are never sent, so their secrets stay. */
type Changes = ReadonlyMap<string, string | null>

const SECRETS_FILE = 'secrets.properties'

const keyColumn: Column<ConfigProperty> = {
  label: 'Key',
  cell: ({ key }) => (
    <span class="mono connector-text">
      <Dotted text={key} />
    </span>
  ),
}

export function Screen({ params }: ScreenProps) {
  const name = params['name']!
  return (
    <ConnectorPage name={name}>
      {(connector) => (
        <>
          {connector.maskingNote !== null && <Notice>{connector.maskingNote}</Notice>}
          <Config key={name} connector={connector} />
        </>
      )}
    </ConnectorPage>
  )
}

function Config({ connector }: { connector: Connector }) {
  const [isEditing, setEditing] = useState(false)
  if (isEditing) return <Editor connector={connector} onClose={() => setEditing(false)} />
  const columns = [
    keyColumn,
    { label: 'Value', cell: ({ value }: ConfigProperty) => <Value value={value} /> },
  ]
  return (
    <Card
      title="Config"
      actions={
        connector.canChange && (
          <Button writes icon="edit" onClick={() => setEditing(true)}>
            Edit
          </Button>
        )
      }
    >
      <div class="connector-config">
        <Table
          label="Config"
          columns={columns}
          rows={connector.config}
          keyOf={({ key }) => key}
          empty={null}
        />
      </div>
    </Card>
  )
}

function Value({ value }: { value: string | null }) {
  if (value === null) return <Badge>Hidden secret</Badge>
  return value === '' ? (
    <span class="muted">empty</span>
  ) : (
    <span class="mono connector-text">{value}</span>
  )
}

function Editor({ connector, onClose }: { connector: Connector; onClose: () => void }) {
  const [changes, setChanges] = useState<Changes>(new Map())
  const [isReviewing, setReviewing] = useState(false)
  const stored = new Map(connector.config.map(({ key, value }) => [key, value]))
  const change = (key: string, value: string | null | undefined): void => {
    const next = new Map(changes)
    if (value === undefined) next.delete(key)
    else next.set(key, value)
    setChanges(next)
  }
  const rows = [...new Set([...stored.keys(), ...changes.keys()])].map((key) => ({
    key,
    value: stored.get(key) ?? null,
  }))
  const editColumn: Column<ConfigProperty> = {
    label: 'Value',
    cell: ({ key }) => (
      <ValueEditor
        name={key}
        stored={stored.get(key)}
        changed={changes.get(key)}
        onChange={(value) => change(key, value)}
      />
    ),
  }
  const actions = (
    <span class="row">
      <Button onClick={onClose}>Cancel</Button>
      <Button variant="primary" disabled={changes.size === 0} onClick={() => setReviewing(true)}>
        Review {changes.size === 0 ? 'changes' : formatPlural(changes.size, 'change')}
      </Button>
    </span>
  )
  return (
    <Card title="Config" actions={actions}>
      <div class="connector-config">
        <Table
          label="Config"
          columns={[keyColumn, editColumn]}
          rows={rows}
          keyOf={({ key }) => key}
          empty={null}
        />
      </div>
      <AddKey isTaken={(key) => rows.some((row) => row.key === key)} onAdd={change} />
      {isReviewing && (
        <ReviewDialog
          name={connector.name}
          stored={stored}
          changes={changes}
          onClose={() => setReviewing(false)}
        />
      )}
    </Card>
  )
}

interface ValueEditorProps {
  name: string
  /** Null for a secret, and undefined for a new key. */
  stored: string | null | undefined
  changed: string | null | undefined
  /** Undefined takes the change back. */
  onChange: (value: string | null | undefined) => void
}

function ValueEditor({ name, stored, changed, onChange }: ValueEditorProps) {
  if (name === 'name') return <Value value={stored ?? ''} />
  if (changed === null)
    return (
      <span class="row">
        <Badge tone="danger">Removed</Badge>
        <Button variant="quiet" onClick={() => onChange(undefined)}>
          Undo
        </Button>
      </span>
    )
  const value = changed ?? stored ?? ''
  const unchanged = stored === null ? '' : stored
  const common = {
    value,
    'aria-label': name,
    class: changed === undefined ? 'mono' : 'mono changed',
    // In a value of one line, Enter would add an invisible line break. Shift+Enter adds one on purpose.
    onKeyDown: (event: KeyboardEvent) => {
      if (event.key === 'Enter' && !event.shiftKey && !value.includes('\n')) event.preventDefault()
    },
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) =>
      onChange(currentTarget.value === unchanged ? undefined : currentTarget.value),
  }
  // A password manager must not fill a secret's field, and an input element would drop line breaks.
  return (
    <span class="field connector-editor">
      <textarea
        {...common}
        rows={Math.min(8, value.split('\n').length)}
        spellcheck={false}
        placeholder={stored === null ? 'Secret. Leave empty to keep it.' : ''}
      />
      <IconButton
        icon="trash"
        label={`Remove ${name}`}
        onClick={() => onChange(stored === undefined ? undefined : null)}
      />
    </span>
  )
}

function AddKey({
  isTaken,
  onAdd,
}: {
  isTaken: (key: string) => boolean
  onAdd: (key: string, value: string) => void
}) {
  const [text, setText] = useState('')
  const key = text.trim()
  const isReady = key !== '' && !isTaken(key)
  const submit = (event: Event): void => {
    event.preventDefault()
    if (!isReady) return
    onAdd(key, '')
    setText('')
  }
  return (
    <form class="card-body connector-add" onSubmit={submit}>
      <TextField
        label="New key"
        placeholder="errors.tolerance"
        value={text}
        onChange={setText}
        error={isTaken(key) ? 'The config has this key already.' : undefined}
      />
      <Button type="submit" icon="plus" disabled={!isReady}>
        Add
      </Button>
    </form>
  )
}

interface ReviewDialogProps {
  name: string
  stored: Changes
  changes: Changes
  onClose: () => void
}

function ReviewDialog({ name, stored, changes, onClose }: ReviewDialogProps) {
  const input = { connector: name, changes: Object.fromEntries(changes) }
  const { data, problem } = useQuery('connectors.previewConfig', input, { isPreview: true })
  const isSecret = (key: string) => stored.get(key) === null || data?.secretKeys.includes(key)
  const columns: Column<ConfigProperty>[] = [
    keyColumn,
    {
      label: 'Before',
      cell: ({ key }) =>
        stored.has(key) ? (
          <Value value={stored.get(key) ?? null} />
        ) : (
          <span class="muted">not set</span>
        ),
    },
    {
      label: 'After',
      cell: ({ key, value }) =>
        value === null ? (
          <Badge tone="danger">Removed</Badge>
        ) : isSecret(key) ? (
          <Badge tone="info">New secret</Badge>
        ) : (
          data && <Value value={value} />
        ),
    },
  ]
  const submit = async (): Promise<void> => {
    await write('connectors.alterConfig', input)
    showToast(`Saved the config of ${name}`)
    navigate(pathTo('connectors', name))
  }
  const rows = [...changes].map(([key, value]) => ({ key, value }))
  const {
    removed = [],
    inFile,
    inline = [],
  } = Object.groupBy(changes.keys(), (key) => {
    const value = changes.get(key) ?? null
    return value === null ? 'removed' : isSecret(key) || value.includes('\n') ? 'inFile' : 'inline'
  })
  const pairs = inline.map((key) => `${key}=${changes.get(key)}`)
  return (
    <FormDialog
      title={`Change the config of ${name}?`}
      size="wide"
      action="Save and restart"
      command={data && samsaCommand('alterConnector', name, pairs, removed, inFile && SECRETS_FILE)}
      {...(inFile && {
        commandNote: `The command reads ${inFile.join(', ')} from the file ${SECRETS_FILE}.`,
      })}
      isReady={data !== undefined}
      onSubmit={submit}
      onClose={onClose}
    >
      <Table label="Changes" columns={columns} rows={rows} keyOf={({ key }) => key} empty={null} />
      {problem && <Notice tone="danger">{problem.message}</Notice>}
      <p class="muted">
        The worker validates the config and restarts the connector. All other keys and secrets stay
        as they are.
      </p>
    </FormDialog>
  )
}
