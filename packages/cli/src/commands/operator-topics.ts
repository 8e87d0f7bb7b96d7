import { createNodeDoors } from '@samsa/base/node'
import { brokerOptions } from '../connection/broker-options.ts'
import { readCommandConfig } from '../connection/command-config.ts'
import { command, type Command } from '../frame/command.ts'
import { text } from '../frame/option.ts'
import { operatorProcessOptions, runOperator } from '../services/run-operator.ts'

export const operatorTopicsCommand: Command = command({
  options: {
    namespace: text({
      short: 'n',
      value: 'NAME',
      about: 'namespace to watch for KafkaTopics',
      environment: ['STRIMZI_NAMESPACE'],
      without: "the operator's namespace",
    }),
    ...operatorProcessOptions(8080),
    'command-config': brokerOptions['command-config'],
  },
  notes: `Other settings come from the environment variables of Strimzi's Topic Operator, such as
STRIMZI_KAFKA_BOOTSTRAP_SERVERS and STRIMZI_RESOURCE_LABELS. Variables that have no effect in Samsa are logged.

For mutual TLS, set SAMSA_TLS_TRUSTED_FILE, SAMSA_TLS_CERTIFICATE_FILE and SAMSA_TLS_KEY_FILE to PEM files, or
STRIMZI_TLS_TRUSTED_CERTS_SECRET_NAME and STRIMZI_TLS_SECRET_NAME to Secrets. With --command-config, TLS and
SASL settings come only from that file.`,
  examples: [
    { line: 'samsa operator topics --namespace kafka --command-config client.properties' },
  ],

  async run({ options, terminal }) {
    const { startTopicProcess } = await import('@samsa/operator/node')
    const path = options['command-config']
    const commandConfig =
      path === undefined ? undefined : await readCommandConfig(path, createNodeDoors())
    const environment = { ...terminal.environment, STRIMZI_NAMESPACE: options.namespace }
    return runOperator(options, environment, (common) =>
      startTopicProcess({ ...common, commandConfig }),
    )
  },
})
