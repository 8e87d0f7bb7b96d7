import { registry } from '@samsa/registry/node'
import { command, type Command } from '../frame/command.ts'
import { optionalWord } from '../frame/option.ts'
import { runService, serviceOptions, unprefixedServiceOptions } from '../services/run-service.ts'

const bootstrapOption = serviceOptions['bootstrap-server']

export const registryStartCommand: Command = command({
  words: {
    file: optionalWord('FILE', "the registry's properties, as for Confluent's Schema Registry", {
      completes: 'file',
    }),
  },
  options: {
    ...unprefixedServiceOptions,
    'bootstrap-server': {
      ...bootstrapOption,
      without: bootstrapOption.without!.replace('kafka.', 'kafkastore.'),
    },
  },
  notes: `Schemas are stored in the topic _schemas, which is created if it is missing. An existing one is taken over with its IDs:
stop the registry that has written it first. Instances with the same schema.registry.group.id elect one writer.
Environment variables such as SAMSA_REGISTRY_LISTENERS override the file, and -o overrides both.

By default the registry listens on port 8081 of all interfaces, without a login, and serves /healthy, /ready and /metrics there.`,
  examples: [
    { line: 'samsa registry start -b localhost:9092 -o listeners=http://localhost:8081' },
    { line: 'samsa registry start schema-registry.properties' },
  ],

  run: ({ options, words }) => runService(registry, { ...options, 'config-file': words.file }),
})
