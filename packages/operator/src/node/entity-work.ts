import type { Address } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { Admin } from '@samsa/client'
import type { ClientSecurity } from '@samsa/security'
import type { ResourceController, OperatorContext } from '../runtime/context.ts'
import type { EnvironmentReader } from '../runtime/settings.ts'
import { readKafkaSecurity } from './kafka-security.ts'
import type { ProcessOptions, OperatorWork } from './operator-process.ts'
import type { PemTexts } from './tls-secrets.ts'

const BOOTSTRAP = 'STRIMZI_KAFKA_BOOTSTRAP_SERVERS'
const limits = { connectMsMax: 5000, requestMsMax: 15_000, operationMsMax: 15_000 } as const

/** Settings from the `--command-config` file. Its security settings replace those from environment variables. */
export interface CommandConfig {
  readonly security: ClientSecurity
  readonly bootstrap: readonly Address[] | undefined
  readonly clientId: string | undefined
}

export interface EntityProcessOptions extends ProcessOptions {
  readonly commandConfig?: CommandConfig | undefined
}

/** Sets up an operator that uses one admin client for one cluster: the Topic Operator or the User Operator. */
export async function entityWork(
  variables: EnvironmentReader,
  file: CommandConfig | undefined,
  usualClientId: string,
  readSecrets: () => Promise<PemTexts>,
  start: (context: OperatorContext, admin: Admin, security: ClientSecurity) => ResourceController,
): Promise<OperatorWork> {
  const doors = createNodeDoors()
  const named = variables.addresses(BOOTSTRAP)
  const bootstrap =
    (named.length > 0 ? named : file?.bootstrap) ??
    variables.reject(BOOTSTRAP, 'the HOST:PORT of a broker')
  const clientId = variables.text('STRIMZI_CLIENT_ID') ?? file?.clientId ?? usualClientId
  const security =
    file?.security ?? (await readKafkaSecurity(variables, doors, await readSecrets()))
  return {
    start(context) {
      const admin = new Admin({ ...doors, ...limits, bootstrap, clientId, security })
      const controller = start(context, admin, security)
      return {
        synced: controller.synced,
        stop: () => controller.stop().finally(() => admin.close()),
      }
    },
  }
}
