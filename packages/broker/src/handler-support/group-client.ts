import type { GroupClient } from '@samsa/coordinator'
import type { NodeContext } from '../handlers/services.ts'

export function groupClientOf({ version, clientId, connection }: NodeContext): GroupClient {
  return { version, clientId, host: connection.remote.host }
}
