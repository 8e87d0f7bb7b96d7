/** Draws the load of brokers and log directories as bars. */
import { formatCount, formatSize } from '@samsa/base'
import type { BrokerLoad, ClusterModel, Proposal } from '@samsa/reassignment'
import { type Cell, table } from '../frame/table.ts'
import { drawBar } from '../frame/text.ts'

/** A larger cluster is summarized by its extremes, so that both tables fit on one screen. */
const ROWS_MAX = 12
const BAR_COLUMNS_MAX = 10

export interface TableOptions {
  readonly lineWidth: number
  readonly showsAllBrokers: boolean
}

interface Measure {
  readonly title: string
  readonly read: (load: BrokerLoad) => number
  readonly format: (value: number) => string
}

export const bytesInOf = (load: BrokerLoad): number =>
  load.leaderBytesInPerSecond + load.followerBytesInPerSecond

const measures: readonly Measure[] = [
  { title: 'DISK', read: (load) => load.diskBytes, format: formatSize },
  { title: 'REPLICAS', read: (load) => load.replicas, format: String },
  { title: 'LEADERS', read: (load) => load.leaders, format: String },
  { title: 'IN/S', read: bytesInOf, format: formatSize },
  { title: 'OUT/S', read: (load) => load.bytesOutPerSecond, format: formatSize },
]

/** The load of each broker now and, if anything moves, afterwards. A column has the same scale in both tables. */
export function formatBrokerTables(
  model: ClusterModel,
  { before, after, moves }: Pick<Proposal, 'before' | 'after' | 'moves'>,
  { lineWidth, showsAllBrokers }: TableOptions,
): string {
  const offline = new Set(model.brokers.filter((it) => !it.isOnline).map(({ id }) => id))
  const states = moves.length === 0 ? [before] : [before, after]
  const shown = showsAllBrokers || before.length <= ROWS_MAX ? undefined : findExtremes(states)
  const label = (id: number): string => `${id}${offline.has(id) ? '*' : ''}`
  const all = states.flat()
  const labelWidth = Math.max('BROKER'.length, ...before.map(({ id }) => label(id).length))
  const scales = measures.map((measure) => ({
    ...measure,
    full: Math.max(0, ...all.map(measure.read)),
    width: Math.max(1, ...all.map((load) => measure.format(measure.read(load)).length)),
  }))
  const free = lineWidth - labelWidth - scales.reduce((sum, { width }) => sum + width + 3, 0)
  const barWidth = Math.max(1, Math.min(BAR_COLUMNS_MAX, Math.floor(free / scales.length)))
  const toRow = (load: BrokerLoad): Cell[] => [
    label(load.id).padEnd(labelWidth),
    ...scales.map(({ read, format, full, width }) => {
      return `${format(read(load)).padStart(width)} ${drawBar(read(load), full, barWidth)}`
    }),
  ]
  const tables = states.map((loads, index) => {
    const rows = loads.filter(({ id }) => shown?.has(id) !== false).map(toRow)
    const heading = states.length === 1 ? '' : index === 0 ? 'Now\n' : 'After\n'
    return heading + table(['BROKER', ...measures.map(({ title }) => title)], rows)
  })
  const notes = [
    offline.size === 0 ? '' : `* Offline: broker ${[...offline].join(', ')}.\n`,
    shown === undefined
      ? ''
      : `These are the extremes of ${formatCount(before.length, 'broker')}. --all-brokers shows the others.\n`,
  ]
  return tables.join('\n') + notes.join('')
}

/** The IDs of the brokers with the highest or lowest value in any column, in any table. */
function findExtremes(states: readonly (readonly BrokerLoad[])[]): ReadonlySet<number> {
  const ids = new Set<number>()
  for (const loads of states) {
    for (const { read } of measures) {
      const sorted = loads.toSorted((one, other) => read(one) - read(other))
      const [lowest, highest] = [sorted[0]!, sorted.at(-1)!]
      for (const extreme of [lowest, highest]) {
        if (!loads.some((it) => ids.has(it.id) && read(it) === read(extreme))) ids.add(extreme.id)
      }
    }
  }
  return ids
}

/** The size of each log directory now and afterwards. In a large cluster, only brokers on which a size changes. */
export function formatDirectoryTable(
  { before, after, moves }: Pick<Proposal, 'before' | 'after' | 'moves'>,
  { lineWidth, showsAllBrokers }: TableOptions,
): string {
  const changed = new Set(moves.flatMap((move) => move.directories.map((it) => it.brokerId)))
  const ranked = before.toSorted((a, b) => Number(changed.has(b.id)) - Number(changed.has(a.id)))
  const shown = new Set((showsAllBrokers ? ranked : ranked.slice(0, ROWS_MAX)).map(({ id }) => id))
  const directories = before.flatMap(({ id, directories: now }, index) =>
    (shown.has(id) ? now : []).map(({ path, diskBytes }) => {
      const later = after[index]!.directories.find((it) => it.path === path)?.diskBytes ?? 0
      return { id, path, sizes: moves.length === 0 ? [diskBytes] : [diskBytes, later] }
    }),
  )
  const full = Math.max(0, ...directories.flatMap(({ sizes }) => sizes))
  const sizeWidth = '1023 KiB'.length
  const pathWidth = Math.max(12, lineWidth - 8 - 2 * (sizeWidth + BAR_COLUMNS_MAX + 3))
  const rows = directories.map(({ id, path, sizes }) => [
    String(id),
    path.length > pathWidth ? `…${path.slice(1 - pathWidth)}` : path,
    ...sizes.map(
      (bytes) =>
        `${formatSize(bytes).padStart(sizeWidth)} ${drawBar(bytes, full, BAR_COLUMNS_MAX)}`,
    ),
  ])
  const titles = moves.length === 0 ? ['DISK'] : ['NOW', 'AFTER']
  const note =
    shown.size === before.length
      ? ''
      : `These are ${shown.size} of ${formatCount(before.length, 'broker')}. --all-brokers shows the others.\n`
  return table(['BROKER', 'LOG DIRECTORY', ...titles], rows) + note
}
