import { isoTime } from '@samsa/base'
import { listNames } from '../create/gaps.ts'

export const formatTime = (timeMs: number): string => isoTime(timeMs).replace('.000Z', 'Z')

/** Collects the sentences of a plan. */
export class Findings {
  /** Reasons why the result may not be what the user wants. */
  readonly warnings: Set<string> = new Set()
  /** What is missing. It blocks the restore unless the user accepts it. */
  readonly damage: Set<string> = new Set()
  readonly #notes = new Map<string, string[]>()

  /** Notes with the same text become one, which ends with a list of their subjects. */
  addNote(text: string, subject?: string): void {
    const subjects = this.#notes.get(text) ?? []
    if (subject !== undefined) subjects.push(subject)
    this.#notes.set(text, subjects)
  }

  get notes(): string[] {
    return [...this.#notes].map(([text, subjects]) =>
      subjects.length === 0 ? text : `${text}: ${listNames(subjects.toSorted())}.`,
    )
  }
}
