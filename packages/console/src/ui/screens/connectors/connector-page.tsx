import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { Connector, RestartInput } from '../../../api/connectors/types.ts'
import { Button, IconButton } from '../../components/button.tsx'
import { samsaCommand } from '../../components/command.tsx'
import { ConfirmDialog, FormDialog } from '../../components/dialog.tsx'
import { Page, Tabs } from '../../components/page.tsx'
import { Loaded } from '../../components/states.tsx'
import { showToast } from '../../components/toast.tsx'
import { useQuery, write } from '../../frame/query.ts'
import { navigate, pathTo } from '../../frame/router.ts'
import { ConnectorBadge } from './state-badge.tsx'
import './connectors.css'

/** The heading, actions and tabs that the screens of one connector share. */
export function ConnectorPage({
  name,
  children,
}: {
  name: string
  children: (connector: Connector) => ComponentChildren
}) {
  const query = useQuery('connectors.get', { connector: name }, { pollMs: 2000 })
  const { data } = query
  const tabs = [
    { label: 'Status', to: pathTo('connectors', name) },
    { label: 'Config', to: pathTo('connectors', name, 'config') },
  ]
  return (
    <Page
      title={name}
      parents={[{ label: 'Connectors', to: '/connectors' }]}
      badges={data && <ConnectorBadge connector={data} />}
      description={
        data && (
          <>
            <span class="connector-type">{data.type}</span> · {data.className?.split('.').at(-1)}
          </>
        )
      }
      actions={data?.canChange && <Actions connector={data} />}
    >
      <Tabs label="Connector" tabs={tabs} />
      <Loaded query={query}>{children}</Loaded>
    </Page>
  )
}

function Actions({ connector: { name, health, state } }: { connector: Connector }) {
  const [open, setOpen] = useState<'pause' | 'resume' | 'restart' | 'restartFailed' | 'delete'>()
  const close = (): void => setOpen(undefined)
  return (
    <>
      {state === 'PAUSED' || state === 'STOPPED' ? (
        <Button writes icon="play" onClick={() => setOpen('resume')}>
          Resume
        </Button>
      ) : (
        <Button writes icon="pause" onClick={() => setOpen('pause')}>
          Pause
        </Button>
      )}
      <Button writes icon="refresh" onClick={() => setOpen('restart')}>
        Restart
      </Button>
      {health === 'failed' && (
        <Button writes variant="primary" onClick={() => setOpen('restartFailed')}>
          Restart failed tasks
        </Button>
      )}
      <IconButton writes icon="trash" label="Delete connector" onClick={() => setOpen('delete')} />
      {open === 'delete' && <DeleteDialog name={name} onClose={close} />}
      {(open === 'pause' || open === 'resume') && (
        <StateDialog name={name} action={open} onClose={close} />
      )}
      {open?.startsWith('restart') && (
        <RestartDialog
          input={{ connector: name, isOnlyFailed: open === 'restartFailed' }}
          onClose={close}
        />
      )}
    </>
  )
}

function DeleteDialog({ name, onClose }: { name: string; onClose: () => void }) {
  const submit = async (): Promise<void> => {
    await write('connectors.delete', { connector: name }, () => navigate('/connectors'))
    showToast(`Deleted ${name}`)
  }
  return (
    <ConfirmDialog
      title={`Delete ${name}?`}
      action="Delete connector"
      destroys="Its tasks stop, and its config is deleted for good, with the secrets in it."
      typedName={name}
      command={samsaCommand('changeConnector', 'delete', name)}
      onSubmit={submit}
      onClose={onClose}
    >
      <p class="muted">
        Its topics and offsets stay, so a new connector with this name continues where it stopped.
        If it has a replication slot, PostgreSQL keeps its WAL until you drop the slot.
      </p>
    </ConfirmDialog>
  )
}

function StateDialog({
  name,
  action,
  onClose,
}: {
  name: string
  action: 'pause' | 'resume'
  onClose: () => void
}) {
  const [verb, doing, effect] =
    action === 'pause'
      ? [
          'Pause',
          'Pausing',
          'Its tasks copy no records until you resume it. It keeps its config and offsets.',
        ]
      : ['Resume', 'Resuming', 'Its tasks continue where they stopped.']
  const submit = async (): Promise<void> => {
    await write(`connectors.${action}`, { connector: name })
    showToast(`${doing} ${name}`)
  }
  return (
    <FormDialog
      title={`${verb} ${name}?`}
      action={verb}
      command={samsaCommand('changeConnector', action, name)}
      onSubmit={submit}
      onClose={onClose}
    >
      <p>{effect}</p>
    </FormDialog>
  )
}

export function RestartDialog({ input, onClose }: { input: RestartInput; onClose: () => void }) {
  const { connector, isOnlyFailed, task } = input
  const what =
    task !== undefined
      ? `task ${task} of ${connector}`
      : isOnlyFailed
        ? `the failed tasks of ${connector}`
        : `${connector} and all its tasks`
  const submit = async (): Promise<void> => {
    await write('connectors.restart', input)
    showToast(`Restarting ${what}`)
  }
  return (
    <FormDialog
      title={`Restart ${what}?`}
      action="Restart"
      command={samsaCommand('restartConnector', connector, task, Boolean(isOnlyFailed))}
      onSubmit={submit}
      onClose={onClose}
    >
      <p>A task continues from its last committed offsets, so it may copy some records again.</p>
    </FormDialog>
  )
}
