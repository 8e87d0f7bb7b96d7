import { partitionName } from '@samsa/base'
import type { NodeLives } from './node-lives.ts'
import type { OwnClient } from './own-client.ts'
import type { Settings } from './settings.ts'
import { type Look, waitFor } from './wait.ts'

/** Resolves once the node is in the ISR of all its partitions that have a leader. */
export async function whenInSync(
  { clock, timeoutMs }: Settings,
  client: OwnClient,
  node: NodeLives,
): Promise<void> {
  const { address, id } = node
  await waitFor(clock, `node ${id} to catch up`, timeoutMs, async (): Promise<Look<undefined>> => {
    if (node.running === undefined) return { found: undefined }
    const topics = await client.asking(address, (admin) => admin.listTopics())
    const behind = topics.flatMap(({ name, partitions }) =>
      partitions
        .filter((it) => it.leaderId >= 0 && it.replicas.includes(id))
        .filter((it) => !it.inSyncReplicas.includes(id))
        .map(({ partition }) => partitionName(name, partition)),
    )
    return behind.length === 0
      ? { found: undefined }
      : { seen: `not in the ISR of ${behind.join(', ')}` }
  })
}
