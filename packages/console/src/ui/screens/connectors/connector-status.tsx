import { useState } from 'preact/hooks'
import type { Connector, Job } from '../../../api/connectors/types.ts'
import { CopyButton, IconButton } from '../../components/button.tsx'
import { Link } from '../../components/link.tsx'
import { Card } from '../../components/page.tsx'
import { Notice } from '../../components/states.tsx'
import { type Column, Table } from '../../components/table.tsx'
import { pathTo } from '../../frame/router.ts'
import type { ScreenProps } from '../../frame/screen.ts'
import { ConnectorPage, RestartDialog } from './connector-page.tsx'
import { StateBadge } from './state-badge.tsx'

const nameOf = ({ task }: Job): string => (task === null ? 'Connector' : `Task ${task}`)
const stateOf = ({ state, trace }: Job): string =>
  state === 'RUNNING' && trace !== null ? 'RETRYING' : state

export function Screen({ params }: ScreenProps) {
  return (
    <ConnectorPage name={params['name']!}>
      {(connector) => <Status connector={connector} />}
    </ConnectorPage>
  )
}

function Status({ connector }: { connector: Connector }) {
  const { jobs, name, topics, type } = connector
  // Tasks usually fail for the same reason, which is then shown once.
  const failures = Map.groupBy(
    jobs.filter(({ trace }) => trace !== null),
    (job) => JSON.stringify([stateOf(job), job.causes]),
  )
  return (
    <>
      {[...failures].map(([key, same]) => (
        <Failure key={key} name={name} jobs={same} />
      ))}
      {jobs.flatMap((job) =>
        job.warnings.map((warning) => (
          <Notice key={nameOf(job) + warning} tone="warning">
            {nameOf(job)}: {warning}
          </Notice>
        )),
      )}
      <Jobs connector={connector} />
      {topics !== null && topics.length > 0 && (
        <Card
          title={type === 'sink' ? 'Topics that it has read' : 'Topics that it has written'}
          isPadded
        >
          <div class="connector-topics">
            {topics.map((topic) => (
              <Link key={topic} to={pathTo('topics', topic)}>
                {topic}
              </Link>
            ))}
          </div>
        </Card>
      )}
    </>
  )
}

function Failure({ name, jobs }: { name: string; jobs: readonly Job[] }) {
  const { causes, state, trace } = jobs[0]!
  const isFailed = state === 'FAILED'
  return (
    <Card
      title={`${jobs.map(nameOf).join(', ')} ${isFailed ? 'failed' : 'had an error'}`}
      actions={<CopyButton text={trace!} label="Copy the stack trace" />}
      isPadded
    >
      <Notice tone={isFailed ? 'danger' : 'warning'}>
        <strong class="connector-text">{causes.at(-1)}</strong>
        {causes
          .slice(0, -1)
          .toReversed()
          .map((cause) => (
            <p key={cause} class="connector-text">
              Led to: {cause}
            </p>
          ))}
      </Notice>
      <p class="muted">
        {isFailed ? (
          <>
            Fix the cause and restart, or correct{' '}
            <Link to={pathTo('connectors', name, 'config')}>the config</Link>.
          </>
        ) : (
          'The worker keeps retrying, and continues once the cause is fixed.'
        )}
      </p>
      <details class="connector-trace">
        <summary>Stack trace</summary>
        <pre>{trace}</pre>
      </details>
    </Card>
  )
}

function Jobs({ connector: { canChange, jobs, name } }: { connector: Connector }) {
  const [task, setTask] = useState<number>()
  const columns: Column<Job>[] = [
    { label: 'Task', cell: nameOf },
    {
      label: 'State',
      cell: (job) => (
        <span class="row">
          <StateBadge state={stateOf(job)} /> <small>{job.activity}</small>
        </span>
      ),
    },
    {
      label: 'Worker',
      isSecondary: true,
      cell: ({ worker }) => <span class="mono">{worker}</span>,
    },
    {
      label: 'Actions',
      isNumeric: true,
      cell: (job) =>
        canChange &&
        job.task !== null && (
          <IconButton
            writes
            icon="refresh"
            label={`Restart task ${job.task}`}
            onClick={() => setTask(job.task!)}
          />
        ),
    },
  ]
  return (
    <Card title="Tasks">
      <Table label="Tasks" columns={columns} rows={jobs} keyOf={nameOf} empty={null} />
      {task !== undefined && (
        <RestartDialog input={{ connector: name, task }} onClose={() => setTask(undefined)} />
      )}
    </Card>
  )
}
