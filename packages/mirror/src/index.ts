import type { Plugin } from '@samsa/connect/api'
import { heartbeatConnector } from './heartbeat/connector.ts'

export const mirrorConnectors: readonly Plugin[] = [heartbeatConnector]
