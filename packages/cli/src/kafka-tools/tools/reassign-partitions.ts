import { BrokerError, partitionNameOf } from '@samsa/base'
import type { Admin } from '@samsa/client'
import { CommandError } from '../../frame/command-error.ts'
import { ExitCode } from '../../frame/exit-code.ts'
import { UsageError } from '../../frame/usage-error.ts'
import {
  bootstrapControllerOption,
  bootstrapServerOption,
  commandConfigOption,
  readClientProperties,
  withToolAdmin,
} from '../connect-tool.ts'
import { JavaException, toJavaException } from '../java-exception.ts'
import type { ToolArgs, ToolOptions } from '../tool-args.ts'
import type { Tool, ToolContext } from '../tool.ts'
import { prepareCancel, prepareExecute } from './reassign-execute.ts'
import { prepareGenerate } from './reassign-generate.ts'
import { TerseError } from './reassign-plan.ts'
import { prepareVerify } from './reassign-verify.ts'

const options: ToolOptions = {
  'bootstrap-server': bootstrapServerOption,
  'bootstrap-controller': bootstrapControllerOption,
  'command-config': commandConfigOption,
  generate: { about: 'propose a plan, without running it' },
  execute: { about: "start a plan's reassignments" },
  verify: { about: "show a plan's progress, and remove the throttles when it is done" },
  cancel: { about: "cancel a plan's reassignments, and remove the throttles" },
  list: { about: 'list the reassignments in progress' },
  'reassignment-json-file': {
    value: 'FILE',
    about:
      'the plan, as {"partitions": [{"topic": "a", "partition": 0, "replicas": [1, 2], "log_dirs": ["any", "/data"]}]}; log_dirs is optional',
  },
  'topics-to-move-json-file': {
    value: 'FILE',
    about: 'the topics for --generate, as {"topics": [{"topic": "a"}]}',
  },
  'broker-list': { value: 'IDS', about: 'the target brokers for --generate, comma-separated' },
  'disable-rack-aware': { about: 'ignore racks in --generate' },
  throttle: { value: 'BYTES', type: 'Long', about: 'the limit per second between brokers' },
  'replica-alter-log-dirs-throttle': {
    value: 'BYTES',
    type: 'Long',
    about: "the limit per second between a broker's log directories",
  },
  timeout: {
    value: 'MS',
    type: 'Long',
    about: 'how long to wait for moves between log directories to start',
    fallback: '10000',
  },
  additional: { about: 'execute while other reassignments are in progress, or change a throttle' },
  'preserve-throttles': { about: 'keep the throttles after --verify or --cancel' },
  'disallow-replication-factor-change': { about: 'reject a change of the replication factor' },
}

interface Action {
  /** The Java admin client's name for the action's first request. */
  readonly call: string
  readonly required: readonly string[]
  readonly optional: readonly string[]
  /** Reads and checks the input, which needs no broker, and returns the rest of the action. */
  prepare(context: ToolContext): Promise<(admin: Admin) => Promise<void>>
}

const onPlan = { call: 'listPartitionReassignments', required: ['reassignment-json-file'] }

const actions: Readonly<Record<string, Action>> = {
  generate: {
    call: 'listNodes',
    required: ['topics-to-move-json-file', 'broker-list'],
    optional: ['disable-rack-aware'],
    prepare: prepareGenerate,
  },
  execute: {
    ...onPlan,
    optional: [
      'additional',
      'throttle',
      'replica-alter-log-dirs-throttle',
      'timeout',
      'disallow-replication-factor-change',
    ],
    prepare: prepareExecute,
  },
  verify: { ...onPlan, optional: ['preserve-throttles'], prepare: prepareVerify },
  cancel: {
    ...onPlan,
    optional: ['bootstrap-controller', 'preserve-throttles', 'timeout'],
    prepare: prepareCancel,
  },
  list: {
    call: 'listPartitionReassignments',
    required: [],
    optional: ['bootstrap-controller'],
    prepare: (context) => Promise.resolve((admin) => listReassignments(context, admin)),
  },
}

export const reassignPartitionsTool: Tool = {
  about: 'reassign replicas to other brokers or log directories',
  parser: 'jopt-simple',
  options,

  async run(context) {
    const action = checkArgs(context.args)
    try {
      const properties = await readClientProperties(context.args.text('command-config'))
      await withToolAdmin(context, { call: action.call, properties }, await action.prepare(context))
      return ExitCode.done
    } catch (error) {
      if (error instanceof TerseError) context.print(error.message)
      else if (isJavaFailure(error)) printFailure(context, toJavaException(error))
      else throw error
      return ExitCode.failed
    }
  },
}

function checkArgs(args: ToolArgs): Action {
  const names = Object.keys(actions)
  const [name, ...others] = names.filter((it) => args.has(it))
  if (name === undefined || others.length > 0) {
    throw new UsageError(`Command must include exactly one action: --${names.join(', --')}`)
  }
  if (args.has('bootstrap-server') === args.has('bootstrap-controller')) {
    throw new UsageError(
      args.has('bootstrap-server')
        ? "Please don't specify both --bootstrap-server and --bootstrap-controller"
        : 'Please specify either --bootstrap-server or --bootstrap-controller',
    )
  }
  const action = actions[name]!
  const { required, optional } = action
  args.require(...required)
  const allowed = new Set([name, 'bootstrap-server', 'command-config', ...required, ...optional])
  const stray = Object.keys(options).find((it) => args.has(it) && !allowed.has(it))
  if (stray === undefined) return action
  throw new UsageError(`Option "[${stray}]" can't be used with action "[${name}]"`)
}

function isJavaFailure(error: unknown): error is BrokerError {
  if (error instanceof JavaException) return true
  return (
    error instanceof BrokerError && !(error instanceof CommandError || error instanceof UsageError)
  )
}

/** Prints to stdout, as Apache Kafka's tool does. There, a request's error is wrapped in an `ExecutionException`. */
function printFailure({ print }: ToolContext, exception: JavaException): void {
  // This error comes from planning, not from a request. It has no stack trace, only the empty line that ends one.
  if (exception.className.endsWith('.InvalidReplicationFactorException')) {
    return print(`Error: ${exception.message}\n${exception.toString()}\n`)
  }
  const thrown = exception.className.includes('.errors.')
    ? new JavaException('java.util.concurrent.ExecutionException', exception.toString())
    : exception
  print(`Error: ${thrown.message}\n${thrown.toString()}`)
  if (thrown.cause instanceof JavaException) print(`Caused by: ${thrown.cause.toString()}`)
}

async function listReassignments({ print }: ToolContext, admin: Admin): Promise<void> {
  const active = await admin.listPartitionReassignments()
  print(
    active.length === 0 ? 'No partition reassignments found.' : 'Current partition reassignments:',
  )
  for (const reassignment of active) {
    const { replicas, addingReplicas: adding, removingReplicas: removing } = reassignment
    const lists = Object.entries({ replicas, adding, removing })
      .filter(([, ids]) => ids.length > 0)
      .map(([label, ids]) => `${label}: ${ids.join(',')}.`)
    print(`${partitionNameOf(reassignment)}: ${lists.join(' ')}`)
  }
}
