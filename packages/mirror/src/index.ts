import type { Plugin } from '@samsa/connect/api'
import { checkpointConnector } from './checkpoint/connector.ts'
import { heartbeatConnector } from './heartbeat/connector.ts'
import { sourceConnector } from './source/connector.ts'

export { type Flow, readFlow } from './flow/flow.ts'
export { decodeCheckpoint, encodeOffsetSync } from './flow/formats.ts'
export { flowKeys } from './flow/keys.table.ts'

export const mirrorConnectors: readonly Plugin[] = [
  sourceConnector,
  checkpointConnector,
  heartbeatConnector,
]
