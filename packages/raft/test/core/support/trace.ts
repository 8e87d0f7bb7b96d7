import type { RaftEvent } from '../../../src/core/index.ts'
import { changesOf } from './changes.ts'
import type { MemoryReplica, StepTaken } from './memory-replica.ts'
import { textOfEffect, textOfRequest, textOfResponse } from './notation.ts'

function textOfEvent(event: RaftEvent): string {
  switch (event.kind) {
    case 'request':
      return `receives request #${event.from} ${textOfRequest(event.request)}`
    case 'response':
      return `receives ${textOfResponse(event.response)}`
    case 'failed':
      return `sees request ${event.to} fail as ${event.failure}`
    case 'written':
      return `has written up to ${event.endOffset}`
    case 'flushed':
      return `has flushed up to ${event.offset}`
    case 'settled':
      return `has its log settled at ${event.log.endOffset}`
    case 'trimmed':
    case 'finalizeVoters':
    case 'resign':
    case 'stalled':
    case 'stop':
    case 'tick':
      return event.kind
  }
}

/** Formats one step of a randomized fault run, for debugging a failing seed. */
export function traceOf(replica: MemoryReplica, { before, effects, event }: StepTaken): string {
  const { name, state, world } = replica
  const sent = effects.flatMap((effect) => {
    if (effect.kind === 'send') return `to ${effect.to.host}: ${textOfRequest(effect.request)}`
    if (effect.kind === 'reply')
      return `responds to #${effect.to}: ${textOfResponse(effect.response)}`
    return textOfEffect(effect) ?? `responds to #${'to' in effect ? effect.to : ''} from its log`
  })
  const lines = [...changesOf(before, state), ...sent].map((line) => `\n            ${line}`)
  const at = (world.nowMs(replica) / 1000).toFixed(3).padStart(8)
  return `${at} ${name} ${textOfEvent(event)}${lines.join('')}`
}
