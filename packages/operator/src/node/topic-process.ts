import { readTopicSettings } from '../runtime/settings-topics.ts'
import { startTopicOperator } from '../topics/topic-operator.ts'
import { type EntityProcessOptions, entityWork } from './entity-work.ts'
import { type RunningOperator, startProcess } from './operator-process.ts'
import { readTlsSecrets, type TlsSecretVariables } from './tls-secrets.ts'

const tlsVariables: TlsSecretVariables = {
  namespace: 'STRIMZI_CLUSTER_NAMESPACE',
  trustedSecret: 'STRIMZI_TLS_TRUSTED_CERTS_SECRET_NAME',
  ownSecret: 'STRIMZI_TLS_SECRET_NAME',
  keyName: 'STRIMZI_TLS_KEY_NAME',
  certificateName: 'STRIMZI_TLS_CERT_NAME',
}

/** Starts the Topic Operator. Rejects with `SettingsError` or `SecurityConfigError`. */
export function startTopicProcess(options: EntityProcessOptions): Promise<RunningOperator> {
  return startProcess(options, (variables, { api, namespace }) => {
    const settings = readTopicSettings(variables, namespace)
    const { logger, commandConfig } = options
    logger.log('info', 'Topic Operator', { namespace: settings.namespace, labels: settings.labels })
    const secrets = () => readTlsSecrets(api, variables, tlsVariables, settings.namespace)
    return entityWork(variables, commandConfig, 'samsa-topic-operator', secrets, (context, admin) =>
      startTopicOperator(context, { ...settings, admin }),
    )
  })
}
