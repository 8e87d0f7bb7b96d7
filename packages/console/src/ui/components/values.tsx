/** Figures for tables and summaries. Null is shown as unknown, never as zero, and a rounded figure has the exact one as its title. */
import {
  formatAge,
  formatBytes,
  formatInteger,
  formatDuration,
  formatPlural,
  formatTime,
  type Integer,
} from './format.ts'

export function Unknown({
  reason = 'Unknown: not permitted, or not reported by the broker',
}: {
  reason?: string
}) {
  return (
    <span class="muted" role="img" aria-label={reason} title={reason}>
      –
    </span>
  )
}

export function Count({ value }: { value: Integer | null }) {
  if (value === null) return <Unknown />
  return (
    <span class={String(value) === '0' ? 'number muted' : 'number'}>{formatInteger(value)}</span>
  )
}

/** A count from offsets, for a label that calls it an estimate. After compaction it can be too high by any factor. */
export function RecordEstimate({
  recordsMax,
  cleanupPolicy,
}: {
  recordsMax: Integer | null
  cleanupPolicy: string | null
}) {
  return (
    <>
      {cleanupPolicy?.includes('compact') && Number(recordsMax) > 1 && (
        <span class="muted" title="Compaction may have removed most of them">
          ≤{' '}
        </span>
      )}
      <Count value={recordsMax} />
    </>
  )
}

/** An offset is a position that gets pasted into commands, so its digits are not grouped. */
export function Offset({ value }: { value: Integer | null }) {
  return value === null ? <Unknown /> : <span class="number">{String(value)}</span>
}

export function Bytes({ value }: { value: number | null }) {
  if (value === null) return <Unknown />
  return (
    <span class={value === 0 ? 'number muted' : 'number'} title={formatPlural(value, 'byte')}>
      {formatBytes(value)}
    </span>
  )
}

export function Duration({ ms }: { ms: Integer | null }) {
  if (ms === null) return <Unknown />
  return (
    <span class="number" title={`${formatInteger(ms)} ms`}>
      {formatDuration(Number(ms))}
    </span>
  )
}

export function Time({ ms, isRelative = false }: { ms: number | null; isRelative?: boolean }) {
  if (ms === null) return <Unknown />
  return (
    <span class="number" title={`${isRelative ? formatTime(ms) : formatAge(ms)} (${ms})`}>
      {isRelative ? formatAge(ms) : formatTime(ms)}
    </span>
  )
}

/** Lets a narrow column break a name such as a config key after a dot, instead of inside a word. */
export function Dotted({ text }: { text: string }) {
  return <>{text.split(/(?<=\.)(?=\D)/).flatMap((part, index) => [part, <wbr key={index} />])}</>
}
