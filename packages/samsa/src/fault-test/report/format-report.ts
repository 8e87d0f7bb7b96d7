import { formatCount } from '@samsa/base'
import type * as api from '../../../types/testing.d.ts'
import type { Launcher } from '../application/launcher.ts'
import { formatFault } from '../plan.ts'
import type { FaultTestSettings } from '../settings.ts'
import type { Shrunk } from '../shrink.ts'
import type { TimelineEvent } from '../timeline.ts'

const EVENTS_MAX = 16
const WIDTH = 100

const headlines: Readonly<Record<Exclude<api.FaultTestOutcome, 'passed'>, string>> = {
  'committed-early': 'a commit is ahead of the work',
  lost: 'a record was lost',
  repeated: 'a record was repeated',
  reordered: 'records of a key are out of order',
  'no-progress': 'the application did not recover',
  'application-failed': 'the application failed',
  'not-started': 'the application did not start',
  'not-stopped': 'the application did not stop',
  'no-fault-hit': 'no fault hit the application',
  'not-run': 'the test could not be run',
}

export function formatSeed({
  seed,
  outcome,
  faults,
  records,
  duplicates,
  durationMs,
}: api.SeedResult): string {
  const missed = faults.filter(({ hasHit }) => !hasHit).map(({ fault }) => fault)
  const warning =
    outcome === 'passed' && missed.length > 0 ? `; never hit: ${missed.join(', ')}` : ''
  const counts = `${formatCount(records, 'record')}, ${formatCount(duplicates, 'duplicate')}`
  return `seed ${seed}: ${outcome} in ${(durationMs / 1000).toFixed(1)} s (${counts}${warning})`
}

export function formatSuccess(
  { guarantees, input }: FaultTestSettings,
  seeds: readonly api.SeedResult[],
): string {
  const sum = (count: (seed: api.SeedResult) => number): number =>
    seeds.reduce((total, seed) => total + count(seed), 0)
  const hits = sum(({ faults }) => faults.filter(({ hasHit }) => hasHit).length)
  const planned = formatCount(
    sum(({ faults }) => faults.length),
    'fault',
  )
  const records = formatCount(
    sum((seed) => seed.records),
    'record',
  )
  const duplicates = formatCount(
    sum((seed) => seed.duplicates),
    'duplicate',
  )
  const warning =
    input !== undefined && sum((seed) => seed.commits) === 0
      ? '\nWarning: the application never committed, so after a restart it may read the whole input again.'
      : ''
  return `${guarantees.join(' and ')} held in ${formatCount(seeds.filter(({ outcome }) => outcome === 'passed').length, 'seed')}: ${hits} of ${planned} hit, ${records}, ${duplicates}.${warning}`
}

/** A section to append to a report. */
export function formatUntested(sentences: readonly string[]): string {
  const items = sentences.map((sentence) => `\n  - ${wrap(sentence).join('\n    ')}`)
  return items.length === 0 ? '' : `\n\nNot tested${items.join('')}`
}

export function formatFailure(
  { seed, faults }: api.SeedResult,
  { failure, runs, failures }: Shrunk,
  launcher: Launcher,
): string {
  const { cause, details, events, lastRequests, outcome, output, record, text } = failure
  const plan = failure.plan.map(formatFault)
  const isAboutFaults = record !== undefined || plan.length > 0
  const isStuck = outcome === 'no-progress' || outcome === 'not-started'
  const planTitle =
    runs === 0
      ? 'Plan'
      : `Smallest plan that failed (failed again in ${failures} of ${formatCount(runs, 'run')})`
  const sections: readonly (readonly [string, readonly string[] | undefined | false])[] = [
    [`Seed ${seed}: ${headlines[outcome]}.`, wrap(text)],
    ['Details', details?.split('\n')],
    ["The command's last output", output?.split('\n')],
    ['Timeline', isAboutFaults && formatEvents(events)],
    ["The application's last requests", isStuck && lastRequests],
    ['Faults that never hit', outcome === 'no-fault-hit' && faults.map(({ fault }) => fault)],
    ['Likely cause', cause !== undefined && wrap(cause)],
    [planTitle, isAboutFaults && [plan.join(',') || 'No fault is needed.']],
    [
      'To repeat',
      isAboutFaults && [
        launcher.formatRepeat(plan),
        "A plan fixes the faults, not the client's timing, so it may not fail every time.",
      ],
    ],
  ]
  return sections
    .flatMap(([title, lines]) =>
      lines && lines.some(Boolean) ? [title, ...lines.map((line) => `  ${line}`)].join('\n') : [],
    )
    .join('\n\n')
}

/** Shows the record's events and the faults. Errors of other requests fill the remaining lines, newest first. */
function formatEvents(all: readonly TimelineEvent[]): readonly string[] {
  const distinct = all.filter((event, index) => event.text !== all[index - 1]?.text)
  const isEssential = ({ ids, text }: TimelineEvent): boolean =>
    ids !== undefined || text.startsWith('FAULT')
  const essential = distinct.filter(isEssential)
  const half = EVENTS_MAX / 2
  const kept = new Set([...essential.slice(0, half), ...essential.slice(-half)])
  for (const event of distinct.toReversed()) if (kept.size < EVENTS_MAX) kept.add(event)
  return distinct
    .filter((event) => kept.has(event))
    .map(({ atMs, text }) => `${String(Math.round(atMs)).padStart(5)} ms  ${text}`)
}

function wrap(text: string): readonly string[] {
  return text.match(new RegExp(`\\S(.{0,${WIDTH}}(?= |$)|\\S*)`, 'g')) ?? []
}
