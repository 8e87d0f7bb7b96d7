import { useEffect, useState } from 'preact/hooks'
import type { ReadInput, Selection } from '../../../api/records/types.ts'
import { Button, IconButton } from '../../components/button.tsx'
import { Checkbox, SearchField } from '../../components/fields.tsx'
import { formatTime } from '../../components/format.ts'
import { queryParam, setQuery } from '../../frame/router.ts'

const HOUR_MS = 3_600_000
const examples = [
  ['timeout', 'text in a key, a value or a header, in any case'],
  ['key = customer-7', 'exactly this key'],
  ['value.user.id = 42', 'a field of JSON, Avro or Protobuf'],
  ['value.total >= 100 and not refund', 'combined with and, or, not and ( )'],
  ['header.source contains web', 'a header'],
  ['key ~ /^eu-\\d+/i', 'a regular expression'],
  ['value = null', 'tombstones'],
] as const

function readDigits(name: string, digitsMax: number): string | undefined {
  const text = queryParam(name) ?? ''
  return /^\d+$/.test(text) && text.length <= digitsMax ? text : undefined
}

/** Reads the view from the URL. `time` is in ms since 1970, or any date that the browser can parse. */
export function readView(topic: string): { selection: Selection; order: ReadInput['order'] } {
  const isLive = queryParam('live') !== undefined
  const partition = readDigits('partition', 9)
  const fromOffset = isLive ? undefined : readDigits('offset', 19)
  const timeMs = Number(readDigits('time', 15) ?? Date.parse(queryParam('time') ?? ''))
  const fromTimeMs = timeMs >= 0 && !isLive && fromOffset === undefined ? timeMs : undefined
  const isForward = queryParam('order') === 'oldest' || (fromOffset ?? fromTimeMs) !== undefined
  return {
    selection: {
      topic,
      partition: partition === undefined ? undefined : Number(partition),
      fromOffset,
      fromTimeMs,
      filter: queryParam('q')?.trim() || undefined,
      includesHidden: queryParam('hidden') !== undefined || undefined,
    },
    order: isLive ? 'live' : isForward ? 'oldest' : 'newest',
  }
}

export function setLive(isLive: boolean): void {
  setQuery({ live: isLive, order: undefined, offset: undefined, time: undefined })
}

interface ToolbarProps extends ReturnType<typeof readView> {
  partitionCount: number
  onRefresh: () => void
  onProduce: () => void
}

export function RecordToolbar({
  selection,
  order,
  partitionCount,
  onRefresh,
  onProduce,
}: ToolbarProps) {
  const [showsHelp, setShowsHelp] = useState(false)
  const { partition } = selection
  const partitions = [...new Set([...Array(partitionCount).keys(), partition ?? 0])]
  return (
    <>
      <div class="toolbar record-toolbar">
        <SearchField
          label="Search keys, values, headers"
          value={queryParam('q') ?? ''}
          onChange={(q) => setQuery({ q })}
        />
        <IconButton
          icon="info"
          label="Search syntax"
          aria-expanded={showsHelp}
          onClick={() => setShowsHelp(!showsHelp)}
        />
        <span class="record-actions">
          <Button
            icon={order === 'live' ? 'pause' : 'play'}
            onClick={() => setLive(order !== 'live')}
          >
            {order === 'live' ? 'Pause' : 'Live tail'}
          </Button>
          <Button writes variant="primary" icon="plus" onClick={onProduce}>
            Produce
          </Button>
        </span>
      </div>
      {showsHelp && <SearchHelp />}
      <div class="toolbar record-toolbar">
        <StartFields selection={selection} order={order} />
        <select
          aria-label="Partition to read"
          value={partition ?? ''}
          onChange={({ currentTarget }) => setQuery({ partition: currentTarget.value })}
        >
          <option value="">All partitions</option>
          {partitions.map((each) => (
            <option key={each} value={each}>
              Partition {each}
            </option>
          ))}
        </select>
        <Checkbox
          label="Show aborted records and markers"
          value={selection.includesHidden === true}
          onChange={(hidden) => setQuery({ hidden })}
        />
        <span class="record-spacer" />
        {order !== 'live' && <IconButton icon="refresh" label="Refresh" onClick={onRefresh} />}
      </div>
    </>
  )
}

function SearchHelp() {
  return (
    <div class="record-help">
      {examples.map(([filter, meaning]) => (
        <div key={filter}>
          <button type="button" class="mono" onClick={() => setQuery({ q: filter })}>
            {filter}
          </button>
          <span class="muted">{meaning}</span>
        </div>
      ))}
    </div>
  )
}

function StartFields({
  selection: { fromOffset, fromTimeMs },
  order,
}: ReturnType<typeof readView>) {
  const start = fromOffset === undefined ? (fromTimeMs === undefined ? order : 'time') : 'offset'
  // The field may be empty or half typed for a moment, which the URL must not be.
  const [draft, setDraft] = useState<string>()
  useEffect(() => setDraft(undefined), [start, fromOffset, fromTimeMs])
  const choose = (wanted: string): void =>
    setQuery({
      live: undefined,
      order: wanted === 'oldest' && wanted,
      offset: wanted === 'offset' && 0,
      time: wanted === 'time' && Math.floor((Date.now() - HOUR_MS) / 60_000) * 60_000,
    })
  const onOffset = (text: string): void => {
    const digits = text.replaceAll(/\D/g, '')
    setDraft(digits)
    if (digits !== '') setQuery({ offset: digits })
  }
  const onTime = (text: string): void => {
    setDraft(text)
    if (Date.parse(text) >= 0) setQuery({ time: Date.parse(text) })
  }
  return (
    <>
      <select
        aria-label="Start"
        value={start === 'live' ? 'newest' : start}
        onChange={({ currentTarget }) => choose(currentTarget.value)}
      >
        <option value="newest">Newest first</option>
        <option value="oldest">Oldest first</option>
        <option value="offset">From an offset</option>
        <option value="time">From a time</option>
      </select>
      {start === 'offset' && (
        <input
          type="text"
          inputMode="numeric"
          aria-label="Offset"
          size={12}
          maxLength={19}
          value={draft ?? fromOffset}
          onInput={({ currentTarget }) => onOffset(currentTarget.value)}
        />
      )}
      {start === 'time' && (
        <input
          type="datetime-local"
          step={1}
          aria-label="Local time"
          value={draft ?? formatTime(fromTimeMs!).slice(0, 19).replace(' ', 'T')}
          onInput={({ currentTarget }) => onTime(currentTarget.value)}
        />
      )}
    </>
  )
}
