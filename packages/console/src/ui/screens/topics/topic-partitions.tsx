import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { CountEvent } from '../../../api/records/types.ts'
import type { PartitionRow, TopicDetails } from '../../../api/topics/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Button } from '../../components/button.tsx'
import { LineChart } from '../../components/charts.tsx'
import { Segmented } from '../../components/fields.tsx'
import {
  formatBytes,
  formatCompact,
  formatInteger,
  formatRate,
  formatTime,
} from '../../components/format.ts'
import { Link } from '../../components/link.tsx'
import { takeRows } from '../../components/local-page.ts'
import { Card, Stat, Stats } from '../../components/page.tsx'
import { trackRates, trackSamples } from '../../components/rates.ts'
import { Loaded } from '../../components/states.tsx'
import { type Column, Pager, Table } from '../../components/table.tsx'
import { Bytes, Count, Offset, RecordEstimate, Unknown } from '../../components/values.tsx'
import { problemOf, stream } from '../../frame/api.ts'
import { useQuery } from '../../frame/query.ts'
import { pathTo, queryParam, setQuery } from '../../frame/router.ts'
import type { ScreenProps } from '../../frame/screen.ts'
import { AddPartitionsDialog } from './topic-dialogs.tsx'
import { tierColumns, TierFigures } from './topic-tier.tsx'
import { TopicPage, useTopic } from './topic-page.tsx'

const ranges = [
  ['live', 'Live'],
  ['1', '1 h'],
  ['24', '24 h'],
  ['168', '7 days'],
] as const

export function Screen({ params }: ScreenProps) {
  const topic = params['topic']!
  return (
    <TopicPage topic={topic}>
      <Loaded query={useTopic(topic)}>
        {(details) => (
          <Figures {...details}>
            <TierFigures {...details} />
            <Partitions {...details} />
          </Figures>
        )}
      </Loaded>
    </TopicPage>
  )
}

function Figures({
  topic,
  recordsMax,
  cleanupPolicy,
  sizeBytes,
  endOffsetSum,
  sampledAtMs,
  partitions,
  children,
}: TopicDetails & { children: ComponentChildren }) {
  const live = trackRates('topics', sampledAtMs, [[topic, endOffsetSum]])(topic)
  const [range] = ranges.find(([value]) => value === queryParam('range')) ?? ranges[1]
  const history = useQuery(
    'topics.history',
    range === 'live' ? undefined : { topic, durationMs: Number(range) * 3_600_000 },
    { pollMs: 30_000 },
  )
  const points = range === 'live' ? live : history.data?.rates
  return (
    <>
      <Stats>
        <RecordCount topic={topic} recordsMax={recordsMax} cleanupPolicy={cleanupPolicy} />
        <Stat label="Writes" note="Offsets per second, now">
          {live.length === 0 ? (
            <Unknown reason="Not measured" />
          ) : (
            `${formatCompact(live.at(-1)![1])}/s`
          )}
        </Stat>
        <Stat label="Size on disk" note="With all replicas">
          <Bytes value={sizeBytes} />
        </Stat>
        <Stat label="Replication factor">{partitions[0]?.replicas.length}</Stat>
      </Stats>
      {children}
      <div class="columns">
        <Card
          title="Writes"
          isPadded
          actions={
            <Segmented
              label="Time range"
              value={range}
              options={ranges}
              onChange={(value) => setQuery({ range: value })}
            />
          }
        >
          {points === null || history.problem ? (
            <p class="chart-empty">The brokers did not report the history. Choose Live.</p>
          ) : (
            <LineChart
              label="Writes"
              format={formatRate}
              series={[
                {
                  label: range === 'live' ? 'Offsets' : 'Retained offsets, by timestamp',
                  points: points ?? [],
                },
              ]}
            />
          )}
        </Card>
        <SizeChart topic={topic} sizeBytes={sizeBytes} sampledAtMs={sampledAtMs} />
      </div>
    </>
  )
}

function SizeChart({
  topic,
  sizeBytes,
  sampledAtMs,
}: Pick<TopicDetails, 'topic' | 'sizeBytes' | 'sampledAtMs'>) {
  const sizes = trackSamples('sizes', sampledAtMs, [[topic, sizeBytes]])(topic)
  return (
    <Card title="Size on disk" isPadded>
      {sizeBytes === null ? (
        <p class="chart-empty">Not permitted, or not reported by a broker.</p>
      ) : (
        <LineChart
          label="Size on disk"
          isBinary
          format={formatBytes}
          series={[{ label: 'Since this page was opened', points: sizes }]}
        />
      )}
    </Card>
  )
}

function RecordCount({
  topic,
  ...estimate
}: Pick<TopicDetails, 'topic' | 'recordsMax' | 'cleanupPolicy'>) {
  const [startedAtMs, setStartedAtMs] = useState<number>()
  const [progress, setProgress] = useState<CountEvent & { isDone?: true }>()
  const [failure, setFailure] = useState<string>()
  useEffect(() => {
    if (startedAtMs === undefined) return undefined
    const abort = new AbortController()
    stream('records.count', { topic }, setProgress, abort.signal).then(
      () => abort.signal.aborted || setProgress((last) => last && { ...last, isDone: true }),
      (error: unknown) => setFailure(problemOf(error).message),
    )
    return () => abort.abort()
  }, [startedAtMs])
  const restart = (label: string, isStopping = false) => (
    <button
      type="button"
      class="link-button"
      onClick={() => {
        setProgress(undefined)
        setFailure(undefined)
        setStartedAtMs(isStopping ? undefined : Date.now())
      }}
    >
      {label}
    </button>
  )
  // A scan that had to skip a partition or a batch is not exact.
  const problem = failure ?? (progress?.isDone && progress.progress.warnings[0])
  if (progress?.isDone && problem === undefined)
    return (
      <Stat
        label="Records"
        note={
          <>
            Committed, at {formatTime(startedAtMs!).slice(11, 19)}. {restart('Count again')}
          </>
        }
      >
        {formatInteger(progress.records)}
      </Stat>
    )
  const note =
    problem !== undefined ? (
      <>
        {problem} {restart('Retry')}
      </>
    ) : startedAtMs === undefined ? (
      <>An upper limit. {restart('Count exactly')}</>
    ) : (
      <>
        Counted {formatInteger(progress?.records ?? 0)} so far. {restart('Stop', true)}
      </>
    )
  return (
    <Stat label="Records (est.)" note={note}>
      <RecordEstimate {...estimate} />
    </Stat>
  )
}

function Replicas({ replicas, inSyncReplicas }: PartitionRow) {
  return (
    <span class="row">
      {replicas.map((id) =>
        inSyncReplicas.includes(id) ? (
          <Badge key={id}>{id}</Badge>
        ) : (
          <Badge key={id} tone="warning">
            {id} not in sync
          </Badge>
        ),
      )}
    </span>
  )
}

function Rate({ rate }: { rate: number | undefined }) {
  return rate === undefined ? (
    <Unknown reason="Not measured" />
  ) : (
    <span class={rate === 0 ? 'number muted' : 'number'}>{formatCompact(rate)}/s</span>
  )
}

function listColumns(
  topic: string,
  ratesOf: ReturnType<typeof trackRates>,
): readonly Column<PartitionRow>[] {
  return [
    {
      label: 'Partition',
      cell: ({ partition }) => (
        <Link class="row-link" to={`${pathTo('topics', topic)}?partition=${partition}`}>
          {partition}
        </Link>
      ),
    },
    {
      label: 'Leader',
      cell: ({ leaderId }) =>
        leaderId === null ? (
          <Badge tone="danger" hasDot>
            Offline
          </Badge>
        ) : (
          <Link to={pathTo('brokers', leaderId)}>Broker {leaderId}</Link>
        ),
    },
    { label: 'Replicas', isSecondary: true, cell: (row) => <Replicas {...row} /> },
    {
      label: 'Start offset',
      isNumeric: true,
      isSecondary: true,
      cell: (row) => <Offset value={row.startOffset} />,
    },
    { label: 'End offset', isNumeric: true, cell: (row) => <Offset value={row.endOffset} /> },
    {
      label: 'Records (est.)',
      isNumeric: true,
      isSecondary: true,
      hint: 'An upper limit: the end offset minus the start offset',
      cell: (row) => <Count value={row.recordsMax} />,
    },
    {
      label: 'Writes',
      isNumeric: true,
      isSecondary: true,
      cell: ({ partition }) => <Rate rate={ratesOf(String(partition)).at(-1)?.[1]} />,
    },
    {
      label: 'Size',
      isNumeric: true,
      hint: "The leader's replica",
      cell: (row) => <Bytes value={row.sizeBytes} />,
    },
  ]
}

function Partitions(details: TopicDetails) {
  const { topic, partitions, isSystem, sampledAtMs } = details
  const [isAdding, setAdding] = useState(false)
  const page = takeRows(partitions)
  const ratesOf = trackRates(
    `partitions of ${topic}`,
    sampledAtMs,
    page.rows.map(({ partition, endOffset }) => [String(partition), endOffset]),
  )
  const columns = [...listColumns(topic, ratesOf), ...(details.tier ? tierColumns : [])]
  return (
    <Card
      title="Partitions"
      actions={
        !isSystem && (
          <Button writes icon="plus" onClick={() => setAdding(true)}>
            Add partitions
          </Button>
        )
      }
    >
      <Table
        label="Partitions"
        columns={columns}
        rows={page.rows}
        keyOf={({ partition }) => partition}
        empty={null}
      />
      <Pager page={page}>
        Record counts include transaction markers, aborted records and offsets that compaction has
        removed.
      </Pager>
      {isAdding && <AddPartitionsDialog shown={details} onClose={() => setAdding(false)} />}
    </Card>
  )
}
