import { sleep } from '@samsa/base'
import { builtInContextOf, defineSource, type Schema, type SourcePlugin } from '@samsa/connect/api'
import { checkStoredOffsets } from '../flow/check-offsets.ts'
import { readCluster } from '../flow/flow.ts'
import { encodeHeartbeat } from '../flow/formats.ts'
import { ensureInternalTopic } from '../flow/internal-topics.ts'
import { unsupportedFlowKeys } from '../flow/keys.table.ts'
import { Problems, retryMsOf } from '../flow/problems.ts'
import { HEARTBEATS_TOPIC } from '../flow/replication-policy.ts'
import { intervalMsOf, openAdmin } from '../flow/waiting.ts'
import { heartbeatKeys } from './keys.table.ts'

const BYTES: Schema = { type: 'bytes', isOptional: false }
const REPLICATION_KEY = 'heartbeats.topic.replication.factor'

/** As in Apache's MirrorMaker, `enabled=false` does not stop heartbeats, because the opposite flow copies them. */
export const heartbeatConnector: SourcePlugin = defineSource({
  name: 'org.apache.kafka.connect.mirror.MirrorHeartbeatConnector',
  taskClass: 'org.apache.kafka.connect.mirror.MirrorHeartbeatTask',
  config: heartbeatKeys,
  unsupported: unsupportedFlowKeys,
  async check(context) {
    await readCluster('target', context.config, context.properties, builtInContextOf(context))
    return []
  },
  checkOffsets: (offsets) =>
    checkStoredOffsets(offsets, ['sourceClusterAlias', 'targetClusterAlias'], 0),
  async *plan(context) {
    const { config, properties, signal } = context
    if (intervalMsOf(config, 'emit.heartbeats') === Infinity) return yield []
    const target = await readCluster('target', config, properties, builtInContextOf(context))
    const problems = new Problems(context)
    const admin = openAdmin(target, signal)
    const topic = {
      name: HEARTBEATS_TOPIC,
      alias: target.alias,
      replicationFactor: config[REPLICATION_KEY],
      replicationKey: REPLICATION_KEY,
    }
    try {
      for (let attemptsCount = 0; !signal.aborted; attemptsCount++) {
        const result = await problems.attempt('create the heartbeats topic', async () => {
          const problem = await ensureInternalTopic(admin, topic)
          return problem === undefined ? [] : [problem]
        })
        // The task starts even without the heartbeats topic, because the worker or the broker may create it.
        if (result !== 'failed') yield [{}]
        if (result === 'done') return
        await sleep(target.clients.admin.clock, retryMsOf(result, attemptsCount), signal)
      }
    } finally {
      admin.close()
    }
  },
  async *read(context) {
    const { config, properties, signal } = context
    const target = await readCluster('target', config, properties, builtInContextOf(context))
    const { clock } = target.clients.admin
    const sourceAlias = config['source.cluster.alias']
    const partition = { sourceClusterAlias: sourceAlias, targetClusterAlias: target.alias }
    for (;;) {
      await sleep(clock, intervalMsOf(config, 'emit.heartbeats'), signal)
      if (signal.aborted) return
      const timestamp = clock.wallMs()
      const { key, value } = encodeHeartbeat({ sourceAlias, targetAlias: target.alias, timestamp })
      const record = { key, keySchema: BYTES, value, valueSchema: BYTES, timestamp }
      yield {
        records: [{ topic: HEARTBEATS_TOPIC, partition: 0, ...record }],
        offsets: [{ partition, offset: { offset: 0 } }],
      }
    }
  },
})
