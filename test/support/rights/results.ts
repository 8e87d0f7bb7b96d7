import { aclRequests } from './acl-requests.ts'
import { authorizationMatrix } from './matrix.ts'
import { SecuredServer } from './secured-server.ts'
import type { ListenerName } from './users.ts'

/**
 * Apache Kafka 4.4.0's recorded responses to the authorization test requests, as `collectAuthorizationResults`
 * returns them.
 */
export const recordedAuthorizationResults: URL = new URL('apache-rights.txt', import.meta.url)

/**
 * Sends every API request as each test user, then the ACL admin requests, and returns the results as text. The
 * server must be newly started with `authorizationProperties`.
 */
export async function collectAuthorizationResults(
  portOf: (listener: ListenerName) => number,
): Promise<string> {
  using server = new SecuredServer(portOf)
  return [...(await authorizationMatrix(server)), '', ...(await aclRequests(server)), ''].join('\n')
}
