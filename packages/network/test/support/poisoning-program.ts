import { type NetThreadPort, RELEASED_BYTE } from '@samsa/base'
import { createPeerRules } from '@samsa/security'
import { ThreadProgram, type ThreadProgramOptions } from '../../src/threads/thread-program.ts'

/** Creates a network thread's program that overwrites each released frame, which exposes a use after release. */
export function createPoisoningProgram(
  port: NetThreadPort,
  checkFrame: ThreadProgramOptions['checkFrame'] = () => 0,
): ThreadProgram {
  const program = new ThreadProgram(port, { checkFrame, createPeerRules })
  const { arena } = program
  const bytes = new Uint8Array(program.memory)
  const release = arena.release.bind(arena)
  arena.release = (start) => {
    const { usedBytes } = arena
    release(start)
    bytes.fill(RELEASED_BYTE, start, start + usedBytes - arena.usedBytes)
  }
  return program
}
