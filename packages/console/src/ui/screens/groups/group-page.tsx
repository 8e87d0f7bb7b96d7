import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { GroupDetails } from '../../../api/groups/types.ts'
import { Button, CopyButton } from '../../components/button.tsx'
import { MoreActions } from '../../components/more-actions.tsx'
import { Page, Tabs } from '../../components/page.tsx'
import { Loaded, Notice } from '../../components/states.tsx'
import { useQuery } from '../../frame/query.ts'
import { pathTo } from '../../frame/router.ts'
import { QueueLink } from '../queues/queue-link.tsx'
import { DeleteGroupDialog, DeleteOffsetsDialog } from './delete-dialogs.tsx'
import { formatType, StateBadge } from './group-values.tsx'
import { ResetDialog } from './reset-dialog.tsx'

/** The heading and tabs that all screens of one group share. */
export function GroupPage({
  groupId,
  children,
}: {
  groupId: string
  children: (group: GroupDetails) => ComponentChildren
}) {
  const query = useQuery('groups.get', { groupId }, { pollMs: 3000 })
  const [dialog, setDialog] = useState<'reset' | 'deleteOffsets' | 'delete'>()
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
            <MoreActions
              actions={[
                {
                  label: "Delete a topic's offsets",
                  isDisabled: data.partitions.every(({ offset }) => offset === null),
                  run: () => setDialog('deleteOffsets'),
                },
                { label: 'Delete group', run: () => setDialog('delete') },
              ]}
            />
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
            {dialog === 'deleteOffsets' && <DeleteOffsetsDialog group={group} onClose={close} />}
            {dialog === 'delete' && <DeleteGroupDialog group={group} onClose={close} />}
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
