import type { JsonObject } from '@samsa/protocol/schema'
import type { Input } from './input.ts'

const voter = { clusterId: null, voterId: 70, voterDirectoryId: 'LXhJPt2FVoAU9poXTy9PZw' }

/**
 * Builds one test case per version of AddRaftVoter and RemoveRaftVoter. No request lists an endpoint, so the node
 * opens no connections.
 */
function changes(name: string, sent: string, expected: string, fields: JsonObject): Input[] {
  const added = { timeoutMs: 1000, listeners: [] }
  return (
    [
      ['AddRaftVoter', 0, added],
      ['AddRaftVoter', 1, added],
      ['RemoveRaftVoter', 0, {}],
    ] as const
  ).map(([api, version, own]) => ({
    name: `${api} v${version} ${name}`,
    sent: `${api}, ${sent}`,
    expected,
    send: (to) => to.outcome(api, version, { ...voter, ...own, ...fields }),
  }))
}

/** Invalid requests to change the voters of the KRaft quorum, sent to a broker. */
export const voterInputs: readonly Input[] = [
  ...changes('rejects the ID of another cluster', 'another clusterId', 'INCONSISTENT_CLUSTER_ID', {
    clusterId: 'kqOKPINjT-yTfHZBQ4Vb9w',
  }),
  ...changes('rejects a zero directory ID', '16 zero bytes as directory ID', 'INVALID_REQUEST', {
    voterDirectoryId: 'AAAAAAAAAAAAAAAAAAAAAA',
  }),
]
