import { SAMSA_VERSION } from '@samsa/base'
import { command, type Command } from '../frame/command.ts'
import { text } from '../frame/option.ts'
import { operatorProcessOptions, runOperator } from '../services/run-operator.ts'

export const operatorRunCommand: Command = command({
  options: {
    namespace: text({
      short: 'n',
      value: 'NAMES',
      about: 'comma-separated namespaces to watch, or * for all',
      environment: ['STRIMZI_NAMESPACE'],
      without: "the operator's namespace",
    }),
    image: text({
      value: 'IMAGE',
      about: 'the Samsa image for nodes and the Entity Operator',
      environment: ['SAMSA_IMAGE'],
      without: "the image of the operator's pod",
    }),
    ...operatorProcessOptions(8080),
  },
  notes:
    "Other settings come from the environment variables of Strimzi's Cluster Operator, such as STRIMZI_FULL_RECONCILIATION_INTERVAL_MS and STRIMZI_LEADER_ELECTION_ENABLED. Variables that have no effect in Samsa are logged.",
  examples: [{ line: `samsa operator run --namespace kafka --image samsa:${SAMSA_VERSION}` }],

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
