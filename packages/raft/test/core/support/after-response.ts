import { leaderEpoch, nodeId, type Offset, offset, ZERO_UUID } from '@samsa/base'
import {
  type FetchResponse,
  initialState,
  initialVoters,
  type LogView,
  type RaftEffect,
  step,
} from '../../../src/core/index.ts'
import { configOf, formattedFor } from './memory-config.ts'

const config = configOf(1)
const { kraftVersion, voters } = formattedFor([1, 2, 3], 0)
const history = initialVoters(voters, kraftVersion)
const leader = { epoch: leaderEpoch(5), leaderId: nodeId(2) } as const

/**
 * Returns the actions that a follower takes when its leader sends the given fetch response. By default, the
 * follower's high watermark comes from its snapshots, as after a restart.
 */
export function afterResponse(
  log: LogView,
  fields: Partial<FetchResponse>,
  highWatermark?: Offset,
): readonly RaftEffect[] {
  const election = { ...leader, votedId: nodeId(-1), votedDirectoryId: ZERO_UUID }
  const initial = initialState(config, { election, log, isNew: false, voters: history }, 0, 1)
  const known = { ...initial, highWatermark: highWatermark ?? initial.highWatermark }
  const started = step(config, known, { kind: 'tick' }, 0)
  const [asking] = started.effects
  const response: FetchResponse = {
    api: 'Fetch',
    error: 'NONE',
    ...leader,
    leaderEndpoints: [],
    highWatermark: offset(1),
    logStartOffset: offset(0),
    diverging: null,
    snapshot: null,
    records: new Uint8Array(0),
    ...fields,
  }
  const to = asking?.kind === 'send' ? asking.id : -1
  return step(config, started.state, { kind: 'response', to, response }, 1).effects
}
