import type { Terminal } from '../frame/terminal.ts'

const STATUS_INTERVAL_MS = 200
const LINE_INTERVAL_MS = 10_000

/** Shows progress on stderr: in place on a terminal, and otherwise as a line now and then. */
export class Progress {
  readonly #terminal: Terminal
  #shownMs = performance.now()

  constructor(terminal: Terminal) {
    this.#terminal = terminal
  }

  update(describe: () => string): void {
    const { showStatus } = this.#terminal
    const nowMs = performance.now()
    if (nowMs - this.#shownMs < (showStatus ? STATUS_INTERVAL_MS : LINE_INTERVAL_MS)) return
    this.#shownMs = nowMs
    if (showStatus) showStatus(describe())
    else this.#terminal.printMessage(describe())
  }

  clear(): void {
    this.#terminal.showStatus?.('')
  }
}
