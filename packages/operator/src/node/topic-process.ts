import { readTopicSettings } from '../runtime/settings-topics.ts'
import { startTopicOperator } from '../topics/topic-operator.ts'
import { type EntityProcessOptions, entityWork } from './entity-work.ts'
import { type RunningOperator, startProcess } from './operator-process.ts'

/** The Topic Operator. Rejects with `SettingsError` or `SecurityConfigError`. */
export function startTopicProcess(options: EntityProcessOptions): Promise<RunningOperator> {
  return startProcess(options, (variables, { namespace }) => {
    const settings = readTopicSettings(variables, namespace)
    const { logger, commandConfig } = options
    logger.log('info', 'Topic Operator', { namespace: settings.namespace, labels: settings.labels })
    return entityWork(variables, commandConfig, 'samsa-topic-operator', (context, admin) =>
      startTopicOperator(context, { ...settings, admin }),
    )
  })
}
