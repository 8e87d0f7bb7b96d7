import { atOnce, type Clock, Completion, type Piece, type Steps, TimeSlice } from '@samsa/base'
import { type AnyApi, decodeInSteps, fillGaps, type Reader, type Writer } from '@samsa/protocol'

/** A smaller request decodes in about a millisecond at worst. */
export const LARGE_REQUEST_BYTES = 32_768
/** A response takes several times more memory before it is encoded, so further ones are encoded without a pause. */
const PAUSED_RESPONSES_MAX = 16

/** The result of work in time slices, and how long the work was paused. Quotas do not charge for that time. */
export interface Sliced<Value> {
  readonly value: Value
  readonly pausedMs: number
}

/** Continues paused work, and calls back when it has ended. */
type Resume = (onEnd: () => void) => void

/** Decodes large requests and encodes large responses in time slices. Short work completes synchronously. */
export class LargeMessages {
  readonly #clock: Clock
  /**
   * Paused requests by order of magnitude. Only the first of each queue continues, because a decoded request can take
   * twenty times its size on the heap.
   */
  readonly #requests: Resume[][] = []
  #pausedResponses = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Rejects with `DecodeError`. */
  decode(api: AnyApi, reader: Reader, version: number): Completion<Sliced<unknown>> {
    const sizeBytes = reader.bytesLeft
    return this.#run(decodeInSteps(api.request, reader, version), (resume) => {
      const queue = (this.#requests[Math.floor(Math.log10(sizeBytes))] ??= [])
      const resumeNext = (): void => {
        queue.shift()
        queue[0]?.(resumeNext)
      }
      if (queue.push(resume) === 1) resume(resumeNext)
    })
  }

  /** Completes the response that `writer` holds, and then runs `lastSteps`. Rejects with `EncodeError`. */
  finishResponse(writer: Writer, lastSteps?: Steps<void>): Completion<Sliced<Piece[]>> {
    const steps = fillGapsThenRun(writer, lastSteps)
    const mayPause = this.#pausedResponses < PAUSED_RESPONSES_MAX
    const oneStep = { next: () => ({ done: true, value: atOnce(steps) }) as const }
    return this.#run(mayPause ? steps : oneStep, (resume) => {
      this.#pausedResponses++
      resume(() => this.#pausedResponses--)
    })
  }

  /** Runs the first time slice, and passes the rest of the work, if any, to `schedule`. */
  #run<Value>(
    steps: Pick<Steps<Value>, 'next'>,
    schedule: (resume: Resume) => void,
  ): Completion<Sliced<Value>> {
    const clock = this.#clock
    const completion = new Completion<Sliced<Value>>()
    const slice = new TimeSlice(clock)
    let pausedMs = 0
    const advance = (onEnd?: () => void): void => {
      let step
      try {
        step = slice.advance<Value>(steps)
      } catch (error) {
        onEnd?.()
        return completion.reject(error as Error)
      }
      if (step.done === true) {
        onEnd?.()
        return completion.resolve({ value: step.value, pausedMs })
      }
      const sinceMs = clock.monotonicMs()
      const resume: Resume = (ended) =>
        slice.onNext(() => {
          pausedMs += clock.monotonicMs() - sinceMs
          advance(ended)
        })
      if (onEnd === undefined) schedule(resume)
      else resume(onEnd)
    }
    advance()
    return completion
  }
}

function* fillGapsThenRun(writer: Writer, lastSteps: Steps<void> | undefined): Steps<Piece[]> {
  const pieces = yield* fillGaps(writer)
  if (lastSteps !== undefined) yield* lastSteps
  return pieces
}
