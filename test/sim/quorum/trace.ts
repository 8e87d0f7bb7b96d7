import { latestVoters, type RaftState } from '@samsa/raft/core'
import type { QuorumWorld } from './quorum-world.ts'

/** Writes a line whenever a replica's state changes, for debugging a seed. */
export function traceTo(world: QuorumWorld, say: (line: string) => void): void {
  const last = new Map<string, string>()
  world.checker.onState = ({ name }, state) => {
    const text = textOf(state)
    if (last.get(name) === text) return
    last.set(name, text)
    say(`${(world.simulation.nowMs / 1000).toFixed(3).padStart(8)} ${name} ${text}`)
  }
}

function textOf({
  epoch,
  highWatermark,
  isLogBusy,
  leaderId,
  log,
  role,
  voters,
}: RaftState): string {
  const leader = role.name === 'follower' ? ` of n${leaderId}` : ''
  const busy = isLogBusy ? ', log busy' : ''
  const ids = latestVoters(voters).voters.map(({ id }) => `n${id}`)
  return (
    `${role.name}${leader} in epoch ${epoch}; log ${log.startOffset} to ${log.endOffset}${busy}; ` +
    `high watermark ${highWatermark}; voters ${ids.join(' ')}`
  )
}
