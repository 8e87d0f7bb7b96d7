import type { Clock } from '@samsa/base'

/** In the text of an event, this stands for the ID of the record that the report is about. */
export const RECORD = '{record}'

export interface TimelineEvent {
  readonly atMs: number
  readonly text: string
  /** The IDs of the records that the event concerns. An event without them concerns the whole run. */
  readonly ids: readonly string[] | undefined
}

/** The events of one seed, from which a report takes those that explain a finding. */
export class Timeline {
  readonly #clock: Clock
  readonly #startMs: number
  readonly #events: TimelineEvent[] = []
  #isClosed = false

  constructor(clock: Clock) {
    this.#clock = clock
    this.#startMs = clock.monotonicMs()
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  get elapsedMs(): number {
    return this.#clock.monotonicMs() - this.#startMs
  }

  add(text: string, ids?: readonly string[]): void {
    if (!this.#isClosed) this.#events.push({ atMs: this.elapsedMs, text, ids })
  }

  /** Ignores later events, which would only show the clean-up after a finding. */
  close(): void {
    this.#isClosed = true
  }

  /** The events of the whole run, and those of some records. */
  select(wanted: readonly string[]): readonly TimelineEvent[] {
    return this.#events.flatMap((event) => {
      if (event.ids === undefined) return [event]
      const names = wanted.filter((id) => event.ids!.includes(id)).join(' and ')
      return names === '' ? [] : [{ ...event, text: event.text.replace(RECORD, () => names) }]
    })
  }
}
