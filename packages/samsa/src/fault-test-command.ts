import { messageOf, splitList } from '@samsa/base'
import {
  command,
  type Command,
  duration,
  ExitCode,
  flag,
  integer,
  port,
  text,
  texts,
  UsageError,
  words,
} from '@samsa/cli/frame'
import type * as api from '../types/testing.d.ts'
import type * as faultTests from './fault-test/index.ts'
import { startHookedCluster } from './testing/hooked-cluster.ts'

/** The test ended without a result about the guarantee. */
const INCONCLUSIVE = 3

/** One in this many records is filtered, and one is invalid, if the options give such values. */
const MIX_PERIOD = 5

const section = 'Records'

const options = {
  input: text({ value: 'TOPIC', about: 'the topic that the command consumes' }),
  output: text({ value: 'TOPIC', about: 'the topic that it produces to' }),
  stored: text({
    value: 'COMMAND',
    about: 'instead of --output: a shell command that prints the ID of each stored row',
  }),
  submit: text({
    value: 'COMMAND',
    about: 'instead of --input: a shell command that takes records as JSON lines',
  }),
  'dead-letter': text({
    value: 'TOPIC',
    about: 'a record in this topic is not lost',
    without: 'names with dlq, dlt or dead-letter',
  }),
  guarantee: texts({
    value: 'NAME',
    about: 'at-least-once, exactly-once or order-by-key',
    completes: ['at-least-once', 'exactly-once', 'order-by-key'],
    isRequired: true,
  }),
  seeds: integer(
    { value: 'N', about: 'how many seeds to run', without: '10, or 1 with --seed or --plan' },
    1,
    1_000_000,
  ),
  seed: integer({ value: 'N', about: 'the first seed', without: '1' }, 1, 2 ** 30),
  plan: text({ value: 'FAULTS', about: "inject these faults instead of a seed's, or none" }),
  skip: texts({ value: 'FAULT', about: 'never choose this fault' }),
  instances: integer({ value: 'N', about: 'how many processes run at once', fallback: '1' }, 1, 8),
  timeout: duration({ value: 'TIME', about: 'how long to wait for progress', fallback: '60s' }),
  port: port({
    value: 'PORT',
    about: "the first of the three brokers' ports",
    without: 'free ports',
  }),
  'no-shrink': flag({ about: 'do not search for the smallest plan that fails' }),
  verbose: flag({ short: 'v', about: "show the command's output" }),
  partitions: integer(
    { section, value: 'N', about: 'partitions of both topics', fallback: '3' },
    1,
    100,
  ),
  key: text({
    section,
    value: 'TEXT',
    about: 'the keys, with {n} for a number',
    without: 'record-{n}',
  }),
  value: text({
    section,
    value: 'TEXT',
    about: 'the values, with {id} for record-N and {n} for N',
    fallback: '{"id":"{id}"}',
  }),
  'filtered-value': text({
    section,
    value: 'TEXT',
    about: 'mix in this value, which the command drops',
  }),
  'invalid-value': text({
    section,
    value: 'TEXT',
    about: 'mix in this value, which belongs in the dead-letter topic',
  }),
  registry: flag({ section, about: 'run a schema registry at SCHEMA_REGISTRY_URL' }),
  'value-schema': text({
    section,
    value: 'FILE',
    about: 'encode values with this schema; implies --registry',
    completes: 'file',
  }),
  'value-message': text({
    section,
    value: 'NAME',
    about: "the values' Protobuf message",
    without: 'the first',
  }),
  identify: text({
    section,
    value: 'PART',
    about: "where the output has a record's identity: key, or record-N in value or header:NAME",
    without: 'key, or value with order-by-key',
  }),
  group: text({ section, value: 'GROUP', about: "check only this group's commits" }),
}

type Options = {
  readonly [Name in keyof typeof options]: ReturnType<(typeof options)[Name]['read']>
}

export const faultTestCommand: Command = command({
  words: { command: words('COMMAND', 'the application and its arguments, after --') },
  options,
  notes: `Put -- before the command, so that its options are not read as Samsa's.

For each seed, the test starts three brokers, runs the command with KAFKA_BOOTSTRAP_SERVERS set, writes keyed records to the
input and injects faults, one of which kills the command. A seed fixes the faults, not the client's timing.
"samsa docs fault-tests" lists the faults.

The exit code is 0 if the guarantee held, 1 if it was broken, and 2 or 3 if the test could not be run.`,
  examples: [
    {
      line: 'samsa fault-test --input orders --output invoices --guarantee at-least-once --seeds 5 -- python billing.py',
    },
    {
      line: 'samsa fault-test --input orders --output invoices --guarantee exactly-once --plan response-lost:EndTxn:1 -- ./billing',
      about: 'repeat a plan from a report',
    },
  ],

  async run({ words: { command: application }, options: given, terminal }) {
    const script = await import('./fault-test/index.ts')
    const stopping = new AbortController()
    const log = (line: string): void => terminal.printMessage(line)
    const { environment, isInteractive } = terminal
    const shell = { environment, isInteractive, timeoutMs: given.timeout }
    const settings = asUsage(() =>
      script.resolveSettings({
        ...toTestOptions(given, script),
        stored: given.stored === undefined ? undefined : script.listWithShell(given.stored, shell),
        submit:
          given.submit === undefined ? undefined : script.submitWithShell(given.submit, shell),
        log,
        signal: stopping.signal,
      }),
    )
    const launcher = script.createCommandLauncher({
      command: application,
      environment: terminal.environment,
      onLine: (line) => void (given.verbose && log(`| ${line}`)),
      formatRepeat: (plan) => `Run the same command with --plan ${plan.join(',') || 'none'}`,
    })
    const interrupt = (): void => stopping.abort(new Error('interrupted'))
    const endListening = terminal.onStop(interrupt)
    // The application is in a session of its own, so closing the terminal would not end it.
    process.on('SIGHUP', interrupt)
    try {
      const { result, isBroken } = await script.runSeeds(settings, launcher, startHookedCluster)
      await terminal.print(`${result.outcome === 'passed' ? '' : '\n'}${result.report}\n`)
      if (result.outcome === 'passed') return ExitCode.done
      return isBroken ? ExitCode.failed : INCONCLUSIVE
    } catch (error) {
      // Other commands exit with 1 after an error, but here that code means a broken guarantee.
      log(`samsa: the test could not be run: ${messageOf(error)}`)
      return INCONCLUSIVE
    } finally {
      endListening()
      process.off('SIGHUP', interrupt)
    }
  },
})

function toTestOptions(
  given: Options,
  script: typeof faultTests,
): Omit<api.FaultTestOptions, 'start'> {
  const { input, output, partitions, plan, seed } = given
  if ((input === undefined) === (given.submit === undefined))
    throw new UsageError('Set either --input or, for a producer alone, --submit.')
  if ((output === undefined) === (given.stored === undefined))
    throw new UsageError('Set either --output or, for a consumer that writes elsewhere, --stored.')
  const guarantee = given.guarantee.flatMap((list) => splitList(list)) as readonly api.Guarantee[]
  const count = given.seeds ?? (seed === undefined && plan === undefined ? 10 : 1)
  return {
    input,
    output,
    guarantee,
    topics: Object.fromEntries(
      [input, output].flatMap((name) => (name === undefined ? [] : [[name, partitions]])),
    ),
    deadLetter: given['dead-letter'],
    registry: given.registry,
    valueSchema: given['value-schema'],
    valueMessage: given['value-message'],
    ...toRecordOptions(given, guarantee.includes('order-by-key'), script),
    group: given.group,
    seeds: Array.from({ length: count }, (_, index) => (seed ?? 1) + index),
    plan: plan === undefined ? undefined : plan === 'none' ? [] : splitList(plan),
    skip: given.skip.flatMap((list) => splitList(list)),
    instances: given.instances,
    timeoutMs: given.timeout,
    shrink: !given['no-shrink'],
    port: given.port,
  }
}

function toRecordOptions(
  given: Options,
  isOrdered: boolean,
  { createRecord, findId, orderedKeyOf }: typeof faultTests,
): Pick<api.FaultTestOptions, 'record' | 'identify'> {
  const { identify = isOrdered ? 'value' : 'key' } = given
  const [, header] = /^header:(.+)$/.exec(identify) ?? []
  if (identify !== 'key' && identify !== 'value' && header === undefined)
    throw new UsageError(`--identify expects key, value or header:NAME, got "${identify}".`)
  if (identify === 'key' && isOrdered)
    throw new UsageError(
      'With order-by-key, records share keys. Use --identify value or header:NAME.',
    )
  if (given.key?.includes('{n}') === false) throw new UsageError('--key must contain {n}.')
  if (identify === 'value' && !given.value.includes('{id}') && given.key !== undefined)
    throw new UsageError('To identify records by their value, --value must contain {id}.')
  return {
    record(index) {
      const { id, key: usualKey } = createRecord(index, isOrdered)
      const key =
        given.key?.replaceAll('{n}', String(isOrdered ? orderedKeyOf(index) : index)) ?? usualKey
      const filtered = index % MIX_PERIOD === 2 ? given['filtered-value'] : undefined
      const invalid = index % MIX_PERIOD === 4 ? given['invalid-value'] : undefined
      const filled = (filtered ?? invalid ?? given.value)
        .replaceAll('{id}', id!)
        .replaceAll('{n}', String(index))
      // Bytes are not encoded with the schema.
      const value = invalid === undefined ? filled : Buffer.from(filled)
      const headers = header === undefined ? undefined : { [header]: id! }
      return {
        id: identify === 'key' ? key : id,
        key,
        value,
        headers,
        isFiltered: filtered !== undefined,
      }
    },
    identify: ({ key, value, headers }) =>
      identify === 'key' ? key : findId(header === undefined ? value : headers[header]),
  }
}

/** The options are validated by the same code as those of `faultTest`, whose errors are `TypeError`s. */
function asUsage<Value>(validate: () => Value): Value {
  try {
    return validate()
  } catch (error) {
    if (!(error instanceof TypeError)) throw error
    const message = error.message.replace(/^faultTest: /, '')
    throw new UsageError(`${message[0]!.toUpperCase()}${message.slice(1)}`)
  }
}
