import type { Admin, ProducerOptions } from '@samsa/client'
import type { SimulatedBucket } from '@samsa/object-store/simulated'
import { createSegmentStore } from '@samsa/remote'
import { planRepair, type RepairPlan, repairStore } from '@samsa/remote/tools'

export interface RepairedCluster {
  readonly admin: Admin
  readonly client: ProducerOptions
  readonly bucket: SimulatedBucket
}

/** Does what `samsa tier repair --yes` does. */
export async function repair({ admin, bucket, client }: RepairedCluster): Promise<RepairPlan> {
  const target = { admin, client, store: createSegmentStore(bucket.connect(client.clock), client) }
  return repairStore(target, await planRepair(target))
}
