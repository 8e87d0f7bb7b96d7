import { aclRequests } from './acl-requests.ts'
import { authorizationMatrix } from './matrix.ts'
import { SecuredServer } from './secured-server.ts'
import type { ListenerName } from './users.ts'

/** Output of `collectAuthorizationResults`, recorded from Apache Kafka 4.3.1. */
export const recordedAuthorizationResults: URL = new URL('apache-rights.txt', import.meta.url)

/**
 * Runs the authorization matrix and the ACL requests against a fresh server started with `authorizationProperties`,
 * and returns the results as text.
 */
export async function collectAuthorizationResults(
  portOf: (listener: ListenerName) => number,
): Promise<string> {
  using server = new SecuredServer(portOf)
  return [...(await authorizationMatrix(server)), '', ...(await aclRequests(server)), ''].join('\n')
}
