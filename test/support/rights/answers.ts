import { aclRequests } from './acl-requests.ts'
import { rightsMatrix } from './matrix.ts'
import { SecuredServer } from './secured-server.ts'
import type { ListenerName } from './users.ts'

/** Output of `collectAuthorizationResults`, recorded from Apache Kafka 4.3.1. */
export const recordedRights: URL = new URL('apache-rights.txt', import.meta.url)

/**
 * Runs the authorization matrix and the ACL requests against a fresh server started with `authorizationProperties`,
 * and returns the results as text.
 */
export async function rightsAnswers(portOf: (listener: ListenerName) => number): Promise<string> {
  using server = new SecuredServer(portOf)
  return [...(await rightsMatrix(server)), '', ...(await aclRequests(server)), ''].join('\n')
}
