import { isatty } from 'node:tty'

/** Under `npx`, one Ctrl-C arrives from the terminal and again from npm. A repeat within this time is the same request. */
const SIGNAL_REPEAT_MS = 500

/** Calls back once another signal would be a new request. After a stall, Node.js runs timers before it reads signals. */
export function afterSignalRepeats(callback: () => void): void {
  setTimeout(() => setImmediate(callback), SIGNAL_REPEAT_MS).unref()
}

/**
 * Whether the process is attached to a terminal, so that SIGHUP should stop it. Under `nohup` it should not, but
 * Node.js resets the signal handling that `nohup` sets up. So `nohup` is detected by its redirected streams:
 * stdout, stderr and, on Linux, stdin.
 */
function isOnTerminal(): boolean {
  if (process.platform === 'win32') return true
  return (process.platform === 'linux' ? [0, 1, 2] : [1, 2]).some((file) => isatty(file))
}

/** The signals that stop a node or an operator cleanly. SIGBREAK is Ctrl-Break on Windows. */
export function stopSignals(): readonly NodeJS.Signals[] {
  return ['SIGTERM', 'SIGINT', 'SIGBREAK', ...(isOnTerminal() ? (['SIGHUP'] as const) : [])]
}

/**
 * Log rotation sends SIGUSR1 or SIGHUP. By default the first opens Node's debugger to every local user, and the
 * second ends the process, even under `nohup`. Operators send SIGQUIT, which makes a JVM print its threads and go on.
 */
export function ignoreStraySignals(): void {
  process.on('SIGUSR1', () => {})
  if (!isOnTerminal()) for (const signal of ['SIGHUP', 'SIGQUIT']) process.on(signal, () => {})
}
