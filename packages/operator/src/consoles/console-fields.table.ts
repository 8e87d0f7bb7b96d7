/** Whether the operator honors, ignores or rejects each field of `KafkaConsole.spec`. */
import type { Owner } from '../component/owner.ts'
import { HEAP_VARIABLE } from '../model/containers.ts'
import { all, type FieldSupport, honoured, section } from '../model/field-support.ts'
import { operatorLogLevels } from '../model/logging.ts'
import {
  budget,
  containerWith,
  image,
  jvmOptions,
  logging,
  metadata,
  object,
  podFields,
  probe,
  service,
} from '../model/shared-fields.table.ts'
import type { KafkaConsole } from '../resources/console.ts'
import {
  authentication,
  certificateAndKey,
  config,
  SET_BY_OPERATOR,
  tls,
} from '../services/client-fields.table.ts'
import { isConsoleKey } from './console-config.ts'

export const consoleFieldSupport: FieldSupport<Owner<KafkaConsole>> = section({
  ...all('cluster listener bootstrapServers replicas resources'),
  image,
  tls,
  authentication,
  http: section({ tls: section({ certificateAndKey }) }),
  config: config(isConsoleKey, SET_BY_OPERATOR),
  logging: logging(operatorLogLevels),
  jvmOptions,
  ...all('livenessProbe readinessProbe', probe),
  template: section({
    deployment: section({ metadata, deploymentStrategy: honoured }),
    pod: section(podFields),
    apiService: service,
    podDisruptionBudget: budget,
    consoleContainer: containerWith(
      ({ resource }: Owner<KafkaConsole>, name) =>
        name === HEAP_VARIABLE && resource.spec?.jvmOptions?.['-Xmx'] !== undefined,
    ),
    serviceAccount: object,
  }),
})
