import { command, type Command } from '../frame/command.ts'
import { optionalWord, optionalWords, texts } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'
import { withRuntime } from '../mirror/load-runtime.ts'
import { parseOverrides, planFile, readMirrorFile } from '../mirror/mirror-file.ts'
import { mirrorService } from '../mirror/mirror-service.ts'
import { runService, serviceOptions } from '../services/run-service.ts'

export const mirrorCommand: Command = command({
  words: {
    file: optionalWord('FILE', "MirrorMaker's mm2.properties, as for Apache Kafka", {
      completes: 'file',
    }),
    clusters: optionalWords('ALIAS', 'further aliases after --clusters'),
  },
  options: {
    clusters: texts({ value: 'ALIAS', about: 'run only the flows into these clusters' }),
    override: texts({ short: 'o', value: 'K=V', about: 'set a key of mm2.properties' }),
    'ready-file': serviceOptions['ready-file'],
    'log-level': serviceOptions['log-level'],
  },
  examples: [{ line: 'samsa mirror mm2.properties' }],

  run: ({ options, words }) =>
    withRuntime(async (runtime) => {
      if (words.file === undefined) throw new UsageError('FILE is missing.')
      const file = await readMirrorFile(words.file)
      const properties = { ...file.properties, ...parseOverrides(options.override) }
      const targets = [...options.clusters, ...words.clusters].flatMap((each) => each.split(','))
      const plan = planFile(runtime, { ...file, properties }, targets)
      const service = mirrorService(runtime, plan)
      return runService(
        {
          ...service,
          start(context) {
            for (const warning of plan.warnings) context.logger.log('warn', warning)
            return service.start(context)
          },
        },
        { ...options, override: [], 'config-file': undefined, 'bootstrap-server': undefined },
        Object.entries(plan.ports).map(([key, value]) => ({ key, value, source: words.file })),
      )
    }),
})
