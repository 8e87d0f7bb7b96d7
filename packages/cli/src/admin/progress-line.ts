import type { Terminal } from '../frame/terminal.ts'
import { drawBar } from '../frame/text.ts'

const LINE_INTERVAL_MS = 5000
const BAR_COLUMNS = 10

/** Shows progress on a terminal in one line that is updated, and otherwise in a new line now and then. */
export function createProgressLine(
  terminal: Terminal,
): (line: string, doneCount: number, totalCount: number) => void {
  let printedAtMs = performance.now()
  return (line, doneCount, totalCount) => {
    if (terminal.showStatus !== undefined)
      terminal.showStatus(`[${drawBar(doneCount, totalCount, BAR_COLUMNS)}] ${line}`)
    else if (performance.now() - printedAtMs >= LINE_INTERVAL_MS) {
      printedAtMs = performance.now()
      terminal.printMessage(line)
    }
  }
}
