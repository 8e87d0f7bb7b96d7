import { propertyText } from '@samsa/base'
import { registry } from '@samsa/registry/node'
import { readRegistryVariables } from '../container/registry-variables.ts'
import { command, type Command, ExitCode } from '../frame/command.ts'
import { flag } from '../frame/option.ts'
import { runService, serviceOptions } from '../services/run-service.ts'

export const containerRegistryCommand: Command = command({
  options: {
    override: serviceOptions.override,
    'ready-file': serviceOptions['ready-file'],
    'print-config': flag({
      about: "print the registry's properties, secrets included, instead of starting it",
    }),
    'log-level': serviceOptions['log-level'],
  },
  notes: `It understands the SCHEMA_REGISTRY_* variables of confluentinc/cp-schema-registry. The container image runs it by
default if they name a Kafka cluster. Outside the image, use "samsa registry start".`,

  async run({ options, terminal }) {
    const settings = readRegistryVariables(terminal.environment)
    if (options['print-config']) {
      const lines = settings.map(({ key, value }) => `${key}=${propertyText(value)}`)
      await terminal.print([...lines, ...options.override, ''].join('\n'))
      return ExitCode.done
    }
    // Kafka's clients find a JAAS file through KAFKA_OPTS, for which Confluent's registry has a variable of its own.
    const { SCHEMA_REGISTRY_OPTS: javaOptions } = terminal.environment
    if (javaOptions) process.env['KAFKA_OPTS'] = `${process.env['KAFKA_OPTS'] ?? ''} ${javaOptions}`
    const withoutFile = { ...options, 'config-file': undefined, 'bootstrap-server': undefined }
    return runService(registry, withoutFile, settings)
  },
})
