import { useState } from 'preact/hooks'
import type { JobAction, JobList, JobRow, JobStatus, QueueName } from '../../../api/queues/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Button, IconButton } from '../../components/button.tsx'
import { SearchField } from '../../components/fields.tsx'
import { formatInteger } from '../../components/format.ts'
import { Card } from '../../components/page.tsx'
import { EmptyState, Loaded } from '../../components/states.tsx'
import { type Column, Table } from '../../components/table.tsx'
import { Count, Time } from '../../components/values.tsx'
import { access } from '../../frame/api.ts'
import { useQuery } from '../../frame/query.ts'
import { navigate, queryParam, setQuery, withQuery } from '../../frame/router.ts'
import { ContentText } from '../records/content-text.tsx'
import { CancelDialog } from './cancel-dialog.tsx'
import { JobDialog } from './job-dialog.tsx'
import { CancelledBadge, JobDrawer, UserText } from './job-drawer.tsx'
import { statusTexts } from './job-statuses.ts'

/** A multiple of 4, so that Base64 stays valid. */
const CELL_LENGTH_MAX = 240

/** Without a job, the action applies to all failed jobs. */
type OnAction = (action: JobAction | 'cancel', job?: JobRow) => void

interface JobsProps {
  queue: QueueName
  status: JobStatus
  hasWorkers: boolean
}

export function Jobs({ queue, status, hasWorkers }: JobsProps) {
  const [before, id] = [queryParam('before'), queryParam('job')]
  const query = useQuery(
    'jobs.list',
    { ...queue, status, before },
    { pollMs: 3000, keepsPrevious: true },
  )
  // The URL has only the ID, and a job that ran twice may have failed twice.
  const [clicked, setClicked] = useState<JobRow>()
  const [dialog, setDialog] = useState<{ action: JobAction; job: JobRow | undefined }>()
  const [toCancel, setToCancel] = useState<JobRow>()
  const open = (job?: JobRow): void => {
    setClicked(job)
    setQuery({ job: job?.id })
  }
  const onAction: OnAction = (action, job) =>
    action === 'cancel' ? setToCancel(job) : setDialog({ action, job })
  return (
    <Loaded query={query}>
      {(list) => (
        <>
          <Card actions={status === 'failed' && list.total > 0 && <Toolbar onAction={onAction} />}>
            <div class="job-table">
              <Table
                label={`${statusTexts[status].label} jobs`}
                columns={listColumns(status, open, onAction)}
                rows={list.rows}
                keyOf={({ record }) => `${record.topic} ${record.partition} ${record.offset}`}
                isLoading={query.isLoading}
                empty={<NoJobs status={status} isOlder={Boolean(before)} />}
              />
            </div>
            <Foot {...list} status={status} />
          </Card>
          {id !== undefined && (
            <JobDrawer
              key={id}
              queue={queue}
              status={status}
              id={id}
              listed={[clicked, ...list.rows].find((job) => job?.id === id)}
              onAction={onAction}
              onClose={() => open()}
            />
          )}
          {toCancel && (
            <CancelDialog
              topic={queue.topic}
              job={toCancel}
              onDone={() => open()}
              onClose={() => setToCancel(undefined)}
            />
          )}
          {dialog && (
            <JobDialog
              {...dialog}
              queue={queue}
              hasWorkers={hasWorkers}
              onDone={() => open()}
              onClose={() => setDialog(undefined)}
            />
          )}
        </>
      )}
    </Loaded>
  )
}

function NoJobs({ status, isOlder }: { status: JobStatus; isOlder: boolean }) {
  return (
    <EmptyState icon="check" title={`No ${isOlder ? 'older ' : ''}${status} jobs`}>
      <p>{statusTexts[status].empty}</p>
    </EmptyState>
  )
}

/** The search waits for Enter, because it may read every failed job. The field reports its text only after a pause. */
function openTypedJob(event: Event): void {
  event.preventDefault()
  setQuery({ job: (event.currentTarget as Element).querySelector('input')!.value.trim() })
}

function Toolbar({ onAction }: { onAction: OnAction }) {
  const [id, setId] = useState('')
  return (
    <>
      <form class="job-search" onSubmit={openTypedJob}>
        <SearchField label="Open a failed job by its ID" value={id} onChange={setId} />
      </form>
      <span class="record-actions">
        <Button writes icon="trash" onClick={() => onAction('discard')}>
          Discard all
        </Button>
        <Button writes variant="primary" icon="refresh" onClick={() => onAction('retry')}>
          Retry all
        </Button>
      </span>
    </>
  )
}

function createActionsColumn(status: JobStatus, onAction: OnAction): Column<JobRow> {
  return {
    label: 'Actions',
    isNumeric: true,
    cell: (job) =>
      status === 'failed' ? (
        <>
          <IconButton icon="refresh" label="Retry" onClick={() => onAction('retry', job)} />
          <IconButton icon="trash" label="Discard" onClick={() => onAction('discard', job)} />
        </>
      ) : (
        !job.isCancelled && (
          <IconButton icon="close" label="Cancel" onClick={() => onAction('cancel', job)} />
        )
      ),
  }
}

function listColumns(
  status: JobStatus,
  onOpen: (job: JobRow) => void,
  onAction: OnAction,
): readonly Column<JobRow>[] {
  return [
    {
      label: 'Job',
      cell: (job) => (
        <>
          <button type="button" class="row-link truncate" onClick={() => onOpen(job)}>
            <UserText text={job.id} />
          </button>
          {job.mayBeFinished && <Badge>May be finished</Badge>}
          {job.isCancelled && <CancelledBadge />}
        </>
      ),
    },
    {
      label: 'Data and last error',
      cell: ({ data, error }) => (
        <>
          <div class="truncate">
            <ContentText
              content={
                data && {
                  ...data,
                  text: data.text.slice(0, CELL_LENGTH_MAX),
                  isTruncated: data.text.length > CELL_LENGTH_MAX,
                }
              }
            />
          </div>
          {error && (
            <div class="truncate job-error">
              <UserText text={`${error.name}: ${error.message}`.slice(0, CELL_LENGTH_MAX)} />
            </div>
          )}
        </>
      ),
    },
    {
      label: 'Attempts',
      hint: 'The attempts that the job has used',
      isNumeric: true,
      isSecondary: true,
      cell: ({ attempts }) => <Count value={attempts} />,
    },
    {
      label: statusTexts[status].timeLabel,
      isNumeric: true,
      cell: ({ timeMs }) => <Time ms={timeMs} isRelative />,
    },
    ...(access.value.isReadOnly ? [] : [createActionsColumn(status, onAction)]),
  ]
}

function goTo(before: string | undefined): void {
  navigate(withQuery({ before }))
  window.scrollTo(0, 0)
}

function Foot({ rows, total, hasMore, status }: JobList & { status: JobStatus }) {
  if (total === 0) return null
  const isFirstPage = queryParam('before') === undefined
  const isUncertain = rows.some(({ mayBeFinished }) => mayBeFinished)
  return (
    <div class="pager">
      <small>
        {statusTexts[status].order}
        {status === 'delayed' && hasMore && ' A job that is not listed may be due sooner.'}
        {isUncertain &&
          ' Kafka reports how many jobs after the oldest are finished, but not which.'}
      </small>
      {!isUncertain && (
        <span class="number">
          {rows.length} of {formatInteger(total)}
        </span>
      )}
      {status === 'failed' && (hasMore || !isFirstPage) && (
        <span class="row">
          <Button variant="quiet" disabled={isFirstPage} onClick={() => goTo(undefined)}>
            Newest
          </Button>
          <Button
            variant="quiet"
            disabled={!hasMore}
            onClick={() => goTo(rows.at(-1)!.record.offset)}
          >
            Older
          </Button>
        </span>
      )}
    </div>
  )
}
