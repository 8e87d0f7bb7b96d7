import { command, type Command } from '../frame/command.ts'
import { text } from '../frame/option.ts'
import { operatorProcessOptions, runOperator } from '../run-operator.ts'
import { SAMSA_VERSION } from '../versions.ts'

export const operatorRunCommand: Command = command({
  options: {
    namespace: text({
      short: 'n',
      value: 'NAMES',
      about: 'the namespaces that are watched, with commas, or * for all',
      environment: ['STRIMZI_NAMESPACE'],
      without: "the operator's own",
    }),
    image: text({
      value: 'IMAGE',
      about: "Samsa's image, for nodes and the Entity Operator",
      environment: ['SAMSA_IMAGE'],
      without: "that of the operator's own pod",
    }),
    ...operatorProcessOptions(8080),
  },
  notes: `Other settings are the environment variables of Strimzi's Cluster Operator, such as STRIMZI_FULL_RECONCILIATION_INTERVAL_MS and STRIMZI_LEADER_ELECTION_ENABLED. The log names those that have no effect here.`,
  examples: [{ line: 'samsa operator run --namespace kafka --image samsa:0.1.0' }],

  async run({ options, terminal }) {
    const { startClusterProcess } = await import('@samsa/operator/node')
    const environment = {
      ...terminal.environment,
      STRIMZI_NAMESPACE: options.namespace,
      SAMSA_IMAGE: options.image,
    }
    return runOperator(options, environment, (common) =>
      startClusterProcess({ ...common, version: SAMSA_VERSION }),
    )
  },
})
