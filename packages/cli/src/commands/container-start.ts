import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { decodeTextFile, propertyText } from '@samsa/base'
import { readEnvironment } from '@samsa/broker'
import { SCRAM_ITERATIONS_MIN, scramMechanisms, type ScramUser, scramUser } from '@samsa/security'
import type { ContainerFiles } from '../container/container-files.ts'
import { planStart, type StartPlan } from '../container/plan-start.ts'
import { createLogger } from '../frame/create-logger.ts'
import { formatOptions, parseFormatOptions } from '../node/format-options.ts'
import { command, type Command, ExitCode } from '../frame/command.ts'
import { flag } from '../frame/option.ts'
import { loadConfigAndWarn } from '../node/load-config.ts'
import { logLevelOption, nodeOptions } from '../node/node-options.ts'
import { ReadyFile } from '../node/ready-file.ts'
import { isNotFound, systemError } from '../frame/system-error.ts'
import { formatForStart, runBroker } from './broker-start.ts'

export const containerStartCommand: Command = command({
  options: {
    ...nodeOptions,
    ...formatOptions,
    'print-config': flag({
      about: "print the node's server.properties, secrets included, instead of starting it",
    }),
    'log-level': logLevelOption('info'),
  },
  notes: `This is the container image's default command. It understands the variables, mounted files and data directories
of the images apache/kafka, confluentinc/cp-kafka and bitnami/kafka, and formats new log directories. Outside the image,
use "samsa broker start".`,

  async run({ options, terminal }) {
    const plan = planStart(process.env, containerFiles())
    if (options['print-config']) {
      await terminal.print(formatProperties(plan, options.override))
      return ExitCode.done
    }
    const logger = createLogger(options['log-level'])
    for (const warning of plan.warnings) logger.log('warn', warning)
    const config = loadConfigAndWarn({ ...plan, overrides: options.override }, plan.file, logger)
    const readyFile = await ReadyFile.prepare(options['ready-file'])
    const controllers = options['initial-controllers'] ?? plan.initialControllers
    const formatting = parseFormatOptions({ ...options, 'initial-controllers': controllers })
    const scramUsers = addScramUsers(formatting.scramUsers ?? [], plan)
    await formatForStart(config, plan.clusterId, { ...formatting, scramUsers }, logger)
    return runBroker(config, logger, { readyFile, usesKafkaTerms: true })
  },
})

/** A user of `--add-scram` wins over one of the same name in Bitnami's variables. */
function addScramUsers(given: readonly ScramUser[], { scramLogins }: StartPlan): ScramUser[] {
  const added = scramMechanisms.flatMap((mechanism) =>
    scramLogins
      .filter((login) => login.mechanism === mechanism.name)
      .filter(({ name }) => !given.some((it) => it.name === name && it.mechanism === mechanism))
      .map(({ name, password }) =>
        scramUser(
          { name, password, mechanism, iterations: SCRAM_ITERATIONS_MIN },
          { bytes: randomBytes },
        ),
      ),
  )
  return [...given, ...added]
}

function formatProperties(plan: StartPlan, overrides: readonly string[]): string {
  const variables = readEnvironment(plan.environment).map(
    ({ key, value }) => `${key}=${propertyText(value)}`,
  )
  return [plan.propertiesText.trim(), ...variables, ...overrides, ''].join('\n')
}

function containerFiles(): ContainerFiles {
  const mounts = readIfExists('/proc/self/mounts') ?? ''
  const mountPoints = mounts.split('\n').flatMap((line) => line.split(' ')[1] ?? [])
  // The node reports a log directory that it cannot read, and may be able to start without it.
  const read = (path: string): string | undefined => {
    try {
      return readIfExists(path)
    } catch (error) {
      if (path.endsWith('/meta.properties')) return undefined
      throw systemError(error, `cannot read ${path}`, "Make it readable for the container's user.")
    }
  }
  return { read, exists: existsSync, mountPoints }
}

function readIfExists(path: string): string | undefined {
  try {
    return decodeTextFile(readFileSync(path))
  } catch (error) {
    if (isNotFound(error)) return undefined
    throw error
  }
}
