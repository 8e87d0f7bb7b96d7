import { valueOf } from '@samsa/client'
import { ShareConsumer } from '@samsa/client/share'
import { optionsFor, withAdmin } from '../cluster/clients.ts'
import { newBatchTools } from '../micro/batch-tools.ts'

/** Configures a share group to start at the oldest record, and returns its ID. */
export async function createGroup(bootstrap: string, name: string): Promise<string> {
  const set = { 'share.auto.offset.reset': 'earliest' }
  const [outcome] = await withAdmin(bootstrap, (admin) =>
    admin.alterConfigs([{ type: 'group', name, set }]),
  )
  valueOf(outcome!)
  return name
}

export function newShareConsumer(bootstrap: string, groupId: string, topic: string): ShareConsumer {
  const consumer = new ShareConsumer({ ...optionsFor(bootstrap), tools: newBatchTools(), groupId })
  consumer.subscribe([topic])
  return consumer
}
