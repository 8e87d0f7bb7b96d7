import { createNodeDoors } from '@samsa/base/node'
import { brokerOptions } from '../broker-options.ts'
import { readCommandConfig } from '../command-config.ts'
import { command, type Command } from '../frame/command.ts'
import { text } from '../frame/option.ts'
import { operatorProcessOptions, runOperator } from '../run-operator.ts'

export const operatorUsersCommand: Command = command({
  options: {
    namespace: text({
      short: 'n',
      value: 'NAME',
      about: 'the namespace whose KafkaUsers are watched',
      environment: ['STRIMZI_NAMESPACE'],
      without: "the operator's own",
    }),
    ...operatorProcessOptions(8081),
    'command-config': brokerOptions['command-config'],
  },
  notes: `Other settings are the environment variables of Strimzi's User Operator, such as STRIMZI_KAFKA_BOOTSTRAP_SERVERS, STRIMZI_LABELS, STRIMZI_CA_CERT_NAME and STRIMZI_CA_KEY_NAME. The log names those that have no effect here.

Users that have no KafkaUser lose their ACLs, quotas and SCRAM-SHA-512 credential, unless STRIMZI_IGNORED_USERS_PATTERN matches their name.

SAMSA_TLS_TRUSTED_FILE, SAMSA_TLS_CERTIFICATE_FILE and SAMSA_TLS_KEY_FILE name PEM files for mutual TLS; STRIMZI_CLUSTER_CA_CERT_SECRET_NAME and STRIMZI_EO_KEY_SECRET_NAME name Secrets for the same. With --command-config, TLS and the login come from that file alone.`,
  examples: [{ line: 'samsa operator users --namespace kafka --command-config client.properties' }],

  async run({ options, terminal }) {
    const { startUserProcess } = await import('@samsa/operator/node')
    const path = options['command-config']
    const commandConfig =
      path === undefined ? undefined : await readCommandConfig(path, createNodeDoors())
    const environment = { ...terminal.environment, STRIMZI_NAMESPACE: options.namespace }
    return runOperator(options, environment, (common) =>
      startUserProcess({ ...common, commandConfig }),
    )
  },
})
