import { PassThrough, type Writable } from 'node:stream'
import { messageOf, waitAtMost } from '@samsa/base'
import { NodeClock } from '@samsa/base/node'
import { command, type Command, ExitCode, integer } from '@samsa/cli/frame'
import { ControlServer } from './testing/control/control-server.ts'
import { ControlledCluster } from './testing/control/controlled-cluster.ts'
import { EXAMPLE_REQUEST, readRequests } from './testing/control/requests.ts'
import { isAlive } from './testing/temporary-directories.ts'

const PARENT_POLL_MS = 100
/** Stdin is read this far ahead while requests must wait, so that its end is still noticed. */
const READ_AHEAD_BYTES = 16 * 1024 * 1024
/** How long the nodes get to end. The exit ends them in any case, and deletes temporary directories. */
const END_MS_MAX = { temporary: 2000, kept: 30_000 } as const

export const testClusterCommand: Command = command({
  options: {
    parent: integer({ value: 'PID', about: 'also end when this process ends' }, 1, 2 ** 31 - 1),
  },
  notes: `Reads one JSON request per line from stdin, and responds on stdout. "samsa docs testing-other-languages" lists the methods.`,

  async run({ options: { parent }, terminal }) {
    if (terminal.isInteractive) {
      terminal.printMessage(
        `This command is for test programs, and expects one JSON request per line, such as
  ${EXAMPLE_REQUEST}
"samsa docs testing-other-languages" lists the methods. Press Ctrl-D to end. To try Samsa by hand, run "samsa dev".`,
      )
    }
    const output = takeStdout()
    const cluster = new ControlledCluster()
    const server = new ControlServer(cluster, output)
    const ended = waitForEnd(output, parent)
    const input = process.stdin.pipe(new PassThrough({ highWaterMark: READ_AHEAD_BYTES }))
    void server.serve(readRequests(input))
    server.close(await ended)

    const endMsMax = cluster.keepsData ? END_MS_MAX.kept : END_MS_MAX.temporary
    const closing = cluster.close().then(() => undefined, messageOf)
    const timedOut = (): string => `timed out after ${endMsMax} ms`
    const problem = await waitAtMost(new NodeClock(), endMsMax, closing, timedOut)
    // Exit at once, because stdin, unread responses and calls in flight would keep the process alive.
    if (problem === undefined || !cluster.keepsData) process.exit(ExitCode.done)
    terminal.printMessage(`samsa test-cluster: the cluster did not stop cleanly: ${problem}`)
    return process.exit(ExitCode.failed)
  },
})

/**
 * Returns stdout, and makes `process.stdout` mean stderr from now on. Worker threads write through `process.stdout`
 * too, so a Connect plug-in that prints cannot corrupt the responses.
 */
function takeStdout(): Writable {
  const { stdout } = process
  Object.defineProperty(process, 'stdout', { value: process.stderr })
  return stdout
}

/** Resolves with the reason once the process should end. Keeps the process alive until then. */
function waitForEnd(output: Writable, namedParent: number | undefined): Promise<string> {
  return new Promise((resolve) => {
    // Let the requests that came with the end of the input get their responses first.
    process.stdin.once('end', () => setImmediate(resolve, 'stdin was closed'))
    process.stdin.on('error', () => resolve('stdin cannot be read'))
    output.on('error', () => resolve('stdout was closed'))
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const)
      process.on(signal, () => resolve(`it received ${signal}`))
    // The pipes stay open after the test's death if it has forked. `ppid` then changes, even before the dead process
    // is reaped. It does not if the test died before this line, or started a wrapper such as npx.
    const { ppid } = process
    setInterval(() => {
      if (process.ppid !== ppid || !isAlive(namedParent ?? ppid)) resolve('its parent has ended')
    }, PARENT_POLL_MS)
  })
}
