import { ClientError, Producer } from '@samsa/client'
import type { ClientWorkload } from '../cluster-client.ts'
import type { DisasterPartition } from './disaster-world.ts'
import type { StoredRecord } from './stored-logs.ts'

/**
 * The simulated producer's longest pause between bursts of writes. Pausing keeps the simulation fast. A compacted
 * topic gets shorter pauses, because it needs more writes to fill segments.
 */
const PAUSE_MS_MAX = { plain: 1000, compacted: 600 }
const BURST_MAX = 3
const DELETE_CHANCE = 0.4

export interface AcknowledgedRecord extends StoredRecord {
  readonly sentAtMs: number
}

/**
 * The records that the test wrote to one partition. Each key is written once. In a compacted topic, a tombstone for
 * it may follow.
 */
export class Ledger {
  readonly partition: DisasterPartition
  readonly acknowledged: AcknowledgedRecord[] = []
  /** The keys for which a tombstone was sent, whether it was acknowledged or not. */
  readonly deletedKeys: Set<string> = new Set()

  constructor(partition: DisasterPartition) {
    this.partition = partition
  }
}

/** Returns a workload that produces with acks=all, one burst at a time. */
export function ledgerWorkload(ledger: Ledger): ClientWorkload {
  const { isCompacted, partition, topic } = ledger.partition
  return async (incarnation) => {
    const { random } = incarnation
    const times = { connectMsMax: 1000, requestMsMax: 1500, deliveryMsMax: 3000, lingerMs: 0 }
    const producer = new Producer({ ...incarnation.options, ...times, isIdempotent: false })
    const liveKeys: string[] = []
    let count = 0
    const send = async (): Promise<void> => {
      const isDelete = isCompacted && liveKeys.length > 0 && random.chance(DELETE_CHANCE)
      const key = isDelete ? liveKeys.splice(random.integer(liveKeys.length), 1)[0]! : `k${count++}`
      const value = isDelete ? null : `value of ${key}`
      if (isDelete) ledger.deletedKeys.add(key)
      const sentAtMs = incarnation.nowMs()
      try {
        const { offset } = await producer.send({ topic, partition, key, value })
        ledger.acknowledged.push({ offset, key, value, sentAtMs })
        if (!isDelete) liveKeys.push(key)
      } catch (error) {
        if (!(error instanceof ClientError)) throw error
      }
    }
    while (!incarnation.isOver) {
      await Promise.all(Array.from({ length: random.between(1, BURST_MAX) }, send))
      await incarnation.sleep(random.integer(PAUSE_MS_MAX[isCompacted ? 'compacted' : 'plain']))
    }
    await producer.close()
  }
}
