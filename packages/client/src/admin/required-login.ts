import {
  ErrorCode,
  metadataApi,
  metadataRequest,
  saslHandshakeApi,
  saslHandshakeRequest,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { ClientConnection } from '../connection/client-connection.ts'
import { ClientError } from '../errors.ts'

/** A listener hangs up at once, or after `connection.failed.authentication.delay.ms`. */
const ANSWER_MS_MAX = 2000

/**
 * A SASL listener answers ApiVersions and hangs up on any other request, which looks like a passing fault. Only a
 * handshake shows the difference.
 */
export async function requiredMechanisms(cluster: Cluster): Promise<readonly string[]> {
  let probe: ClientConnection | undefined
  try {
    const connection = await cluster.anyBroker()
    const request = metadataRequest({ topics: [] })
    const answer = await connection
      .send(metadataApi, connection.versionOf(metadataApi), request, ANSWER_MS_MAX)
      .catch((error: unknown) => error)
    if (!(answer instanceof ClientError) || answer.code !== 'CLIENT_DISCONNECTED') return []
    probe = await ClientConnection.open(connection.address, cluster.settings)
    const { errorCode, mechanisms } = await probe.send(
      saslHandshakeApi,
      probe.versionOf(saslHandshakeApi),
      saslHandshakeRequest({ mechanism: '' }),
    )
    return errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM ? mechanisms : []
  } catch (error) {
    // The requests that follow report other faults, or outlast them.
    if (error instanceof ClientError) return []
    throw error
  } finally {
    probe?.close()
  }
}
