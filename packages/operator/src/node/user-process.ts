import { readUserSettings } from '../runtime/settings-users.ts'
import { startUserOperator } from '../users/user-operator.ts'
import { type EntityProcessOptions, entityWork } from './entity-work.ts'
import { type RunningOperator, startProcess } from './operator-process.ts'

/** The User Operator. Rejects with `SettingsError` or `SecurityConfigError`. */
export function startUserProcess(options: EntityProcessOptions): Promise<RunningOperator> {
  return startProcess(options, (variables, { namespace }) => {
    const settings = readUserSettings(variables, namespace)
    const { logger, commandConfig } = options
    logger.log('info', 'User Operator', { namespace: settings.namespace, labels: settings.labels })
    return entityWork(variables, commandConfig, 'samsa-user-operator', (context, admin) =>
      startUserOperator(context, settings, admin),
    )
  })
}
