import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { GroupDetails } from '../../../api/groups/types.ts'
import { Button, CopyButton } from '../../components/button.tsx'
import { samsaCommand } from '../../components/command.tsx'
import { ConfirmDialog } from '../../components/dialog.tsx'
import { formatPlural } from '../../components/format.ts'
import { Page, Tabs } from '../../components/page.tsx'
import { Loaded, Notice } from '../../components/states.tsx'
import { showToast } from '../../components/toast.tsx'
import { useQuery, write } from '../../frame/query.ts'
import { navigate, pathTo } from '../../frame/router.ts'
import { QueueLink } from '../queues/queue-link.tsx'
import { formatType, StateBadge } from './group-values.tsx'
import { ResetDialog, StopMembers } from './reset-dialog.tsx'

/** The heading and tabs that all screens of one group share. */
export function GroupPage({
  groupId,
  children,
}: {
  groupId: string
  children: (group: GroupDetails) => ComponentChildren
}) {
  const query = useQuery('groups.get', { groupId }, { pollMs: 3000 })
  const [dialog, setDialog] = useState<'reset' | 'delete'>()
  const { data } = query
  const close = (): void => setDialog(undefined)
  return (
    <Page
      title={groupId || '(empty ID)'}
      parents={[{ label: 'Groups', to: '/groups' }]}
      badges={
        <>
          <CopyButton text={groupId} label="Copy the ID" />
          {data && <StateBadge state={data.state} />}
        </>
      }
      description={
        data && `${formatType(data)} group${data.assignor && ` · ${data.assignor} assignor`}`
      }
      actions={
        data && (
          <>
            {data.type === 'share' && <QueueLink groupId={groupId} />}
            <Button writes icon="refresh" onClick={() => setDialog('reset')}>
              Reset offsets
            </Button>
            <Button writes icon="trash" onClick={() => setDialog('delete')}>
              Delete
            </Button>
          </>
        )
      }
    >
      <Loaded query={query}>
        {(group) => (
          <>
            <Tabs label="Group" tabs={listTabs(group)} />
            {group.warnings.map((warning) => (
              <Notice key={warning} tone="warning">
                {warning.charAt(0).toUpperCase() + warning.slice(1)}.
              </Notice>
            ))}
            {children(group)}
            {dialog === 'reset' && <ResetDialog group={group} onClose={close} />}
            {dialog === 'delete' && <DeleteDialog group={group} onClose={close} />}
          </>
        )}
      </Loaded>
    </Page>
  )
}

function listTabs({ groupId, type, members }: GroupDetails) {
  return [
    { label: 'Lag', to: pathTo('groups', groupId) },
    { label: 'Members', to: pathTo('groups', groupId, 'members'), count: members.length },
    ...(type === 'share'
      ? [{ label: 'Dead letters', to: pathTo('groups', groupId, 'dead-letters') }]
      : []),
    // Group configs have no effect on a classic group.
    ...(type === 'classic' ? [] : [{ label: 'Configs', to: pathTo('groups', groupId, 'configs') }]),
  ]
}

function DeleteDialog({ group, onClose }: { group: GroupDetails; onClose: () => void }) {
  const { groupId, type, members, partitions } = group
  const offsets = formatPlural(partitions.filter(({ offset }) => offset !== null).length, 'offset')
  const isShare = type === 'share'
  const preview = useQuery('groups.previewDelete', isShare ? { groupId } : undefined, {
    isPreview: true,
  })
  const submit = async (): Promise<void> => {
    await write('groups.delete', { groupId }, () => navigate('/groups'))
    showToast(`Deleted group ${groupId}`)
  }
  return (
    <ConfirmDialog
      title={`Delete group ${groupId}`}
      action="Delete the group"
      command={samsaCommand('deleteGroup', groupId)}
      destroys={`This deletes the group and its ${offsets} for good. Consumers that join it later start from ${isShare ? 'share.' : ''}auto.offset.reset, and may skip or repeat records.`}
      typedName={groupId}
      isReady={members.length === 0 && !(isShare && preview.isLoading)}
      onClose={onClose}
      onSubmit={submit}
    >
      {preview.data?.warning && <Notice tone="warning">{preview.data.warning}</Notice>}
      {preview.problem && (
        <Notice tone="warning">
          A samsa/queue worker runs every retained job again. The jobs could not be counted.{' '}
          {preview.problem.message}
        </Notice>
      )}
      <StopMembers group={group} />
    </ConfirmDialog>
  )
}
