import { aclRequests } from './acl-requests.ts'
import { rightsMatrix } from './matrix.ts'
import { SecuredServer } from './secured-server.ts'
import type { ListenerName } from './users.ts'

/** `rightsAnswers` of Apache Kafka 4.3.1. */
export const recordedRights: URL = new URL('apache-rights.txt', import.meta.url)

/** Of a new server that was started with `rightsProperties`. */
export async function rightsAnswers(portOf: (listener: ListenerName) => number): Promise<string> {
  using server = new SecuredServer(portOf)
  return [...(await rightsMatrix(server)), '', ...(await aclRequests(server)), ''].join('\n')
}
