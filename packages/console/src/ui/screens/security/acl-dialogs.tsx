import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { AclChange, AclRow } from '../../../api/security/types.ts'
import { chainCommands, samsaCommand } from '../../components/command.tsx'
import { FormDialog } from '../../components/dialog.tsx'
import { Checkbox, Select, TextField } from '../../components/fields.tsx'
import { Notice } from '../../components/states.tsx'
import { showToast } from '../../components/toast.tsx'
import { useQuery, write } from '../../frame/query.ts'
import {
  type AclDraft,
  buildRules,
  capitalize,
  emptyDraft,
  hasCommand,
  operationsOn,
} from './acl-rules.ts'

const TYPING_PAUSE_MS = 250
const NAME_HINT = 'A name, a prefix such as shop.*, or * for all.'
const presets = [
  ['consume', 'Consume from a topic'],
  ['produce', 'Produce to a topic'],
  ['both', 'Produce to and consume from a topic'],
  ['custom', 'Allow or deny single operations'],
] as const
const resourceTypes = [
  ['topic', 'Topic'],
  ['group', 'Group'],
  ['transactionalId', 'Transactional ID'],
  ['cluster', 'Cluster'],
] as const

export function AddAclDialog({ user = '', onClose }: { user?: string; onClose: () => void }) {
  const [draft, setDraft] = useState({ ...emptyDraft, user })
  const bind = <Key extends keyof AclDraft>(key: Key) => ({
    value: draft[key],
    onChange: (value: AclDraft[Key]) => setDraft((last) => ({ ...last, [key]: value })),
  })
  const { preset } = draft
  const type = preset === 'custom' ? draft.resourceType : 'topic'
  const users = useQuery('users.list', {}, { pollMs: 0 }).data?.rows
  const topics = useQuery('topics.list', type === 'topic' ? {} : undefined, { pollMs: 0 }).data
    ?.rows
  return (
    <AclDialog
      title="Add ACLs"
      change={{ action: 'create', rules: buildRules(draft) }}
      onClose={onClose}
    >
      <TextField
        label="User"
        hint="A name, or * for all users."
        suggestions={users?.map(({ name }) => name)}
        {...bind('user')}
      />
      <Select label="Access" options={presets} {...bind('preset')} />
      {preset === 'custom' && (
        <div class="field-row">
          <Select
            label="Permission"
            options={[
              ['allow', 'Allow'],
              ['deny', 'Deny'],
            ]}
            {...bind('permission')}
          />
          <Select label="Resource" options={resourceTypes} {...bind('resourceType')} />
          <TextField label="From host" placeholder="any" {...bind('host')} />
        </div>
      )}
      {type !== 'cluster' && (
        <TextField
          label={new Map(resourceTypes).get(type)!}
          hint={NAME_HINT}
          suggestions={topics?.map(({ name }) => name)}
          {...bind('name')}
        />
      )}
      {(preset === 'consume' || preset === 'both') && (
        <TextField
          label="Consumer group (required)"
          hint={`A consumer also needs its group. ${NAME_HINT}`}
          {...bind('group')}
        />
      )}
      {(preset === 'produce' || preset === 'both') && (
        <TextField
          label="Transactional ID"
          hint="Only for a producer that uses transactions."
          {...bind('transactionalId')}
        />
      )}
      {preset === 'custom' && <Operations all={operationsOn[type]!} {...bind('operations')} />}
    </AclDialog>
  )
}

export function DeleteAclDialog({
  row,
  resource,
  onClose,
}: {
  row: AclRow
  resource: ComponentChildren
  onClose: () => void
}) {
  const [operations, setOperations] = useState(row.operations)
  const rules = operations.length === 0 ? [] : [{ ...row, operations }]
  return (
    <AclDialog
      title={`Delete ACLs of ${row.principal}?`}
      change={{ action: 'delete', rules }}
      onClose={onClose}
    >
      <Notice tone="danger">
        {row.permission === 'allow'
          ? `${row.principal} loses these operations at once, unless another ACL allows them.`
          : `These operations are no longer denied to ${row.principal}, so another ACL can allow them.`}
      </Notice>
      <div>{resource}</div>
      <Operations all={row.operations} value={operations} onChange={setOperations} />
    </AclDialog>
  )
}

function Operations({
  all,
  value,
  onChange,
}: {
  all: readonly string[]
  value: readonly string[]
  onChange: (value: readonly string[]) => void
}) {
  return (
    <div class="field-row" role="group" aria-label="Operations">
      {all.map((operation) => (
        <Checkbox
          key={operation}
          label={capitalize(operation)}
          value={value.includes(operation)}
          onChange={(isOn) =>
            onChange(all.filter((each) => (each === operation ? isOn : value.includes(each))))
          }
        />
      ))}
    </div>
  )
}

/** A change can be submitted only once its own warnings are shown, and the user has accepted them. */
function AclDialog({
  change,
  children,
  ...dialog
}: {
  title: string
  change: AclChange
  onClose: () => void
  children: ComponentChildren
}) {
  const { action, rules } = change
  const key = JSON.stringify(change)
  const [settled, setSettled] = useState(key)
  useEffect(() => {
    const timer = setTimeout(() => setSettled(key), TYPING_PAUSE_MS)
    return () => clearTimeout(timer)
  }, [key])
  const isComplete = rules.length > 0
  const { data, problem, isLoading, refresh } = useQuery(
    'acls.preview',
    isComplete && settled === key ? change : undefined,
    { isPreview: true, keepsPrevious: isComplete },
  )
  const warnings = data?.warnings ?? []
  const [accepted, setAccepted] = useState('')
  const isAccepted = warnings.length === 0 || accepted === key
  const commands = rules.map((rule) =>
    hasCommand(rule) ? samsaCommand('alterAcls', action, rule) : undefined,
  )
  const submit = async (): Promise<void> => {
    await write('acls.alter', change)
    showToast(`${action === 'create' ? 'Added' : 'Deleted'} ACLs of ${rules[0]!.principal}`)
  }
  return (
    <FormDialog
      {...dialog}
      action={action === 'create' ? 'Add ACLs' : 'Delete ACLs'}
      command={chainCommands(commands)}
      isDestructive={action === 'delete'}
      isReady={!isLoading && !problem && isAccepted}
      onSubmit={submit}
    >
      {children}
      {problem && (
        <Notice tone="danger">
          {problem.message}{' '}
          {problem.kind === 'unavailable' && (
            <button type="button" class="link-button" onClick={refresh}>
              Retry
            </button>
          )}
        </Notice>
      )}
      {warnings.map((warning) => (
        <Notice key={warning} tone="warning">
          {warning}
        </Notice>
      ))}
      {warnings.length > 0 && (
        <Checkbox
          label="Make this change anyway"
          value={isAccepted}
          onChange={(isOn) => setAccepted(isOn ? key : '')}
        />
      )}
    </FormDialog>
  )
}
