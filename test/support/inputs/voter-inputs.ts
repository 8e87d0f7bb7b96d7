import type { JsonObject } from '@samsa/protocol/schema'
import type { Input } from './input.ts'

const voter = { clusterId: null, voterId: 70, voterDirectoryId: 'LXhJPt2FVoAU9poXTy9PZw' }

/** No row names an endpoint, so nothing is dialled. */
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

/** Changes of the quorum that nobody should ask a broker for. */
export const voterInputs: readonly Input[] = [
  ...changes('for another cluster is refused', 'another clusterId', 'INCONSISTENT_CLUSTER_ID', {
    clusterId: 'kqOKPINjT-yTfHZBQ4Vb9w',
  }),
  ...changes('without a directory is refused', '16 zero bytes as directory', 'INVALID_REQUEST', {
    voterDirectoryId: 'AAAAAAAAAAAAAAAAAAAAAA',
  }),
]
