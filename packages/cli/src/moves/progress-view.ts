import { formatCount, formatDuration, formatSize } from '@samsa/base'
import type { Progress } from '@samsa/reassignment'
import type { Terminal } from '../frame/terminal.ts'
import { drawBar } from '../frame/text.ts'

const LINE_INTERVAL_MS = 5000
const LINE_INTERVAL_MS_MAX = 60_000
const BAR_COLUMNS = 10

/** Shows an execution's progress: on a terminal in one line that is updated, otherwise in a new line now and then. */
export class ProgressView {
  readonly #terminal: Terminal
  readonly #startedAtMs = performance.now()
  readonly #warnings = new Set<string>()
  #printedAtMs = this.#startedAtMs
  #waitingFor: string | undefined

  constructor(terminal: Terminal) {
    this.#terminal = terminal
  }

  show(progress: Progress): void {
    const terminal = this.#terminal
    for (const warning of progress.warnings) {
      if (!this.#warnings.has(warning)) terminal.printMessage(`warning: ${warning}`)
      this.#warnings.add(warning)
    }
    const nowMs = performance.now()
    // A tenth of the elapsed time keeps the log of a long run short.
    const intervalMs = Math.min((nowMs - this.#startedAtMs) / 10, LINE_INTERVAL_MS_MAX)
    const isDue = nowMs - this.#printedAtMs >= Math.max(intervalMs, LINE_INTERVAL_MS)
    if (isDue && progress.phase !== 'ended') {
      this.#printedAtMs = nowMs
      const { waitingFor } = progress
      if (waitingFor !== undefined && waitingFor !== this.#waitingFor)
        terminal.printMessage(waitingFor)
      this.#waitingFor = waitingFor
      if (terminal.showStatus === undefined)
        terminal.printMessage(formatProgress(progress, new Date()))
    }
    terminal.showStatus?.(`${drawProgress(progress)} ${formatProgress(progress, new Date())}`)
  }

  close(): void {
    this.#terminal.showStatus?.('')
  }
}

function drawProgress({ counts: { all }, copiedBytes, totalBytes }: Progress): string {
  const share = totalBytes > 0 ? copiedBytes / totalBytes : all.done / Math.max(all.total, 1)
  return `[${drawBar(Math.min(share, 1), 1, BAR_COLUMNS)}]`
}

/** Formats progress as `3 of 12 moves, 1.2 GiB of 4.0 GiB, 2m10s left, ends 14:32`, in local time. */
export function formatProgress(progress: Progress, now: Date): string {
  const { counts, copiedBytes, totalBytes, remainingMs, phase } = progress
  const parts = [`${counts.all.done} of ${formatCount(counts.all.total, 'move')}`]
  if (totalBytes > 0) parts.push(`${formatSize(copiedBytes)} of ${formatSize(totalBytes)}`)
  if (phase === 'stopping') parts.push('stopping')
  else if (phase === 'clearing') parts.push('clearing throttles')
  else if (remainingMs !== undefined && Number.isFinite(remainingMs)) {
    parts.push(`${formatDuration(Math.max(remainingMs, 1000))} left`)
    // A time of day says nothing about an end within the minute, and is ambiguous for one on another day.
    if (remainingMs >= 60_000 && remainingMs < 43_200_000)
      parts.push(`ends ${new Date(now.getTime() + remainingMs).toTimeString().slice(0, 5)}`)
  }
  return parts.join(', ')
}
