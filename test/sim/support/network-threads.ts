import type { NetThreadPort } from '@samsa/base'
import type { ThreadProgram } from '@samsa/network'
import { createPoisoningProgram } from '@samsa/network/test-support'
import { createFrameChecker } from '@samsa/protocol'
import type { SimHost } from '@samsa/testkit'
import { simulatedTools } from './simulated-node.ts'

/** Called in a network thread when it has assembled a frame, or begins to read a file. */
export type ThreadObserver = (
  activity: 'produceRequest' | 'fetchResponse' | 'inlineRead' | 'poolRead',
  program: ThreadProgram,
) => void

/** Returns the config lines that make a simulated broker use network threads. */
export function enableThreads(count: number): string[] {
  return ['samsa.network.threads.enable=true', `num.network.threads=${count}`]
}

/** Lets a simulated host run a broker's network threads. Released frames are overwritten. */
export function installThreadProgram(host: SimHost, observe: ThreadObserver): void {
  const checkFrame = createFrameChecker(simulatedTools())
  host.netThreadMain = (port) => {
    const files: NetThreadPort['files'] = {
      readNow(...read) {
        observe('inlineRead', program)
        return port.files.readNow(...read)
      },
      read(...read) {
        observe('poolRead', program)
        port.files.read(...read)
      },
    }
    const program = createPoisoningProgram({ ...port, files }, (rule, frame, checks) => {
      observe(rule.kind, program)
      return checkFrame(rule, frame, checks)
    })
    return program
  }
}

/** Describes the frames, output and files that a host's network threads hold; undefined if there are none. */
export function describeHeld({ heldPaths, name, threads }: SimHost): string | undefined {
  if (heldPaths.length > 0) return `${name} holds ${heldPaths.join()}`
  for (const thread of threads.running) {
    if (thread.program === undefined) continue
    const { arena, output } = thread.program as ThreadProgram
    const { leasedBytes } = output.memory
    if (arena.usedBytes > 0) return `${name} holds ${arena.usedBytes} bytes of frames`
    if (leasedBytes > 0) return `${name} holds ${leasedBytes} bytes of output`
  }
  return undefined
}
