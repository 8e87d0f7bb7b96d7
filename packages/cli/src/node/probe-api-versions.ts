import { NodeClock, NodeNet } from '@samsa/base/node'
import type { RunningNode, StaticConfig } from '@samsa/broker'
import { ClientConnection } from '@samsa/client/connection'
import { dialAddress } from './client-listener.ts'

const RESPONSE_MS_MAX = 10_000
const RESPONSE_BYTES_MAX = 1024 * 1024

/**
 * Checks that a node is ready by sending it an ApiVersions request. Rejects with `ClientError`. Skips a TLS
 * listener, which may require a certificate that only its clients have. Also skips a node with network threads,
 * because the connection would start one, which delays the start and takes memory even if no client follows.
 */
export async function probeApiVersions(node: RunningNode, config: StaticConfig): Promise<void> {
  const address = dialAddress(node, config)
  if (address === undefined || node.networkThreadsMax > 0) return
  const connection = await ClientConnection.open(address, {
    net: new NodeNet(),
    clock: new NodeClock(),
    clientId: 'samsa',
    requestMsMax: RESPONSE_MS_MAX,
    responseBytesMax: RESPONSE_BYTES_MAX,
  })
  connection.close()
}
