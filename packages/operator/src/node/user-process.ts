import { X509Certificate } from 'node:crypto'
import type { ClientSecurity } from '@samsa/security'
import { readUserSettings } from '../runtime/settings-users.ts'
import { startUserOperator } from '../users/user-operator.ts'
import { type EntityProcessOptions, entityWork } from './entity-work.ts'
import { type RunningOperator, startProcess } from './operator-process.ts'
import { readTlsSecrets, type TlsSecretVariables } from './tls-secrets.ts'

const tlsVariables: TlsSecretVariables = {
  namespace: 'STRIMZI_CA_NAMESPACE',
  trustedSecret: 'STRIMZI_CLUSTER_CA_CERT_SECRET_NAME',
  ownSecret: 'STRIMZI_EO_KEY_SECRET_NAME',
  keyName: 'STRIMZI_EO_KEY_NAME',
  certificateName: 'STRIMZI_EO_CERT_NAME',
}

/** Starts the User Operator. Rejects with `SettingsError` or `SecurityConfigError`. */
export function startUserProcess(options: EntityProcessOptions): Promise<RunningOperator> {
  return startProcess(options, (variables, { api, namespace }) => {
    const settings = readUserSettings(variables, namespace)
    const { logger, commandConfig } = options
    logger.log('info', 'User Operator', { namespace: settings.namespace, labels: settings.labels })
    const secrets = () => readTlsSecrets(api, variables, tlsVariables, settings.namespace)
    return entityWork(
      variables,
      commandConfig,
      'samsa-user-operator',
      secrets,
      (context, admin, security) =>
        startUserOperator(context, { ...settings, ownUser: userOf(security) }, admin),
    )
  })
}

/** Returns the KafkaUser name that corresponds to this client's SASL login or TLS certificate. */
export function userOf({ login, tls }: ClientSecurity): string | undefined {
  const [certificate] = tls?.().identity?.chain ?? []
  if (login !== undefined || certificate === undefined) return login?.username
  return /^CN=([^\n]+)$/.exec(new X509Certificate(certificate).subject)?.[1]
}
