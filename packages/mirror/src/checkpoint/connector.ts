import {
  builtInContextOf,
  type ConfigProblem,
  defineSource,
  type SourcePlugin,
} from '@samsa/connect/api'
import { checkStoredOffsets } from '../flow/check-offsets.ts'
import { compileTopicFilter } from '../flow/filters.ts'
import { readFlow } from '../flow/flow.ts'
import { unsupportedFlowKeys } from '../flow/keys.table.ts'
import { checkpointKeys } from './keys.table.ts'
import { compileGroupFilter, planCheckpoints } from './plan.ts'
import { emitCheckpoints } from './task.ts'

export const checkpointConnector: SourcePlugin = defineSource({
  name: 'org.apache.kafka.connect.mirror.MirrorCheckpointConnector',
  taskClass: 'org.apache.kafka.connect.mirror.MirrorCheckpointTask',
  config: checkpointKeys,
  unsupported: unsupportedFlowKeys,
  async check(context): Promise<readonly ConfigProblem[]> {
    const { config, properties } = context
    if (!config.enabled) return []
    compileTopicFilter(config)
    compileGroupFilter(config)
    await readFlow(config, properties, builtInContextOf(context))
    return (['emit.checkpoints.enabled', 'emit.offset-syncs.enabled'] as const)
      .filter((key) => !config[key])
      .map((key) => ({
        key,
        message: `MirrorCheckpointConnector cannot run with ${key}=false. Remove that setting, or the connector.`,
      }))
  },
  checkOffsets: (offsets) => checkStoredOffsets(offsets, ['group', 'topic', 'partition'], 0),
  plan: planCheckpoints,
  read: emitCheckpoints,
})
