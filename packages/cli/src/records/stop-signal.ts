import type { StopReason, Terminal } from '../frame/terminal.ts'

/** Tracks whether the command should stop, because of Ctrl-C or a closed stdout. */
export class StopSignal {
  reason: StopReason | undefined = undefined
  /** Called on Ctrl-C or SIGTERM, even if stdout was closed earlier. */
  onInterrupt: (() => void) | undefined = undefined
  #endWait: ((value: undefined) => void) | undefined = undefined
  readonly #undo: () => void

  constructor(terminal: Terminal) {
    this.#undo = terminal.onStop((reason) => this.request(reason))
  }

  request(reason: StopReason): void {
    this.reason ??= reason
    if (reason === 'interrupted') this.onInterrupt?.()
    this.endWait()
  }

  /**
   * Resolves with the promise's value, or with undefined as soon as the command is asked to stop. Only one call may
   * be pending at a time.
   */
  race<Value>(promise: Promise<Value>): Promise<Value | undefined> {
    // Avoid `Promise.race`: racing against a promise that stays pending until the command stops would leak memory
    // on every call.
    return new Promise((resolve, reject) => {
      // V8 would allocate an arrow function here in the old generation, from where it would keep the value alive.
      this.#endWait = resolve
      promise.then(resolve, reject)
      if (this.reason !== undefined) resolve(undefined)
    })
  }

  /** Wakes the CLI command if it is waiting in `StopSignal.race`, without asking it to stop. */
  endWait(): void {
    this.#endWait?.(undefined)
  }

  /** Removes the handlers, so that a signal exits the process again. */
  end(): void {
    this.#undo()
  }
}
