import { setImmediate, setTimeout } from 'node:timers/promises'
import { partitionNameOf } from '@samsa/base'
import { isRetriable } from '@samsa/client'
import { ShareConsumer, type ShareRecord } from '@samsa/client/share'
import { ExitCode } from '../../frame/exit-code.ts'
import { UsageError } from '../../frame/usage-error.ts'
import { bootstrapServerOption, commandConfigOption } from '../connect-tool.ts'
import { configException, describeException } from '../java-exception.ts'
import { buildConsumerOptions, forbidTogether } from '../record-clients.ts'
import type { ToolArgs, ToolOptions } from '../tool-args.ts'
import { runUntilSignal } from '../tool-stop.ts'
import type { Tool, ToolContext } from '../tool.ts'
import {
  formatterOptions,
  readFormatter,
  readGroupProperties,
  warnIfRenamed,
} from './console-consumer-args.ts'
import { RecordLoop, type RecordSource } from './console-consumer-loop.ts'

/** The default of both the group ID and the client ID. */
const DEFAULT_ID = 'console-share-consumer'

/** The consumer properties that the Java share consumer rejects. Some have a group config in their place. */
const unsupportedKeys = [
  'auto.offset.reset',
  'enable.auto.commit',
  'group.instance.id',
  'isolation.level',
  'partition.assignment.strategy',
  'interceptor.classes',
  'session.timeout.ms',
  'heartbeat.interval.ms',
  'group.protocol',
  'group.remote.assignor',
]

const options: ToolOptions = {
  'bootstrap-server': bootstrapServerOption,
  topic: { value: 'TOPIC', about: 'the topic to consume' },
  group: { value: 'GROUP', about: `the share group (default: ${DEFAULT_ID})` },
  'max-messages': { value: 'N', about: 'exit after this many records' },
  'timeout-ms': { value: 'MS', about: 'exit if no record arrives for this long' },
  reject: { about: 'reject the printed records instead of accepting them' },
  release: { about: 'release the printed records, so that they are delivered again' },
  ...formatterOptions,
  'reject-message-on-error': { about: 'reject a record that cannot be deserialized, and continue' },
  'enable-systest-events': { about: 'print shutdown_complete at the end' },
  'command-property': { value: 'KEY=VALUE', about: 'a consumer property; may be repeated' },
  'command-config': commandConfigOption,
  property: { value: 'KEY=VALUE', about: 'the old name of --formatter-property' },
  'consumer-property': { value: 'KEY=VALUE', about: 'the old name of --command-property' },
  'consumer-config': { value: 'FILE', about: 'the old name of --command-config' },
}

export const consoleShareConsumerTool: Tool = {
  about: 'print the records of a topic to stdout, as a member of a share group',
  parser: 'jopt-simple',
  options,

  async run(context) {
    const { args, terminal, print, warn } = context
    checkArgs(context)
    const path = args.text('command-config') ?? args.text('consumer-config')
    const { properties, group: groupId = DEFAULT_ID } = await readGroupProperties(args, path)
    const onError = args.has('reject-message-on-error') ? 'rejecting' : undefined
    const printer = new RecordLoop<ShareRecord>(context, await readFormatter(context), onError)
    const consumer = await createConsumer(context, groupId, properties)
    return runUntilSignal(terminal, async (stop) => {
      try {
        consumer.subscribe([args.text('topic')!])
        await printer.run(toSource(context, consumer, groupId), stop)
        return ExitCode.done
      } finally {
        await consumer.close()
        warn(`Processed a total of ${printer.processedCount} messages`)
        if (args.has('enable-systest-events')) print('shutdown_complete')
      }
    })
  },
}

function checkArgs(context: ToolContext): void {
  const { args } = context
  if (!args.has('topic')) throw new UsageError('--topic is a required argument')
  args.require('bootstrap-server')
  if (args.has('reject') && args.has('release'))
    throw new UsageError('At most one of --reject and --release may be specified.')
  forbidTogether(args, 'consumer-property', 'command-property')
  forbidTogether(args, 'consumer-config', 'command-config')
  warnIfRenamed(context, 'consumer-property', 'command-property')
  warnIfRenamed(context, 'consumer-config', 'command-config')
}

async function createConsumer(
  context: ToolContext,
  groupId: string,
  properties: ReadonlyMap<string, string>,
): Promise<ShareConsumer> {
  const unsupported = unsupportedKeys.filter((key) => properties.has(key))
  if (unsupported.length > 0)
    throw configException(`${unsupported.join(', ')} cannot be set when using a share group.`)
  const mode = properties.get('share.acquire.mode')?.trim() ?? 'batch_optimized'
  const acquireMode = mode.toLowerCase()
  if (acquireMode !== 'batch_optimized' && acquireMode !== 'record_limit') {
    throw configException(
      `Invalid value ${mode} for configuration share.acquire.mode: expected batch_optimized or record_limit`,
    )
  }
  const common = await buildConsumerOptions(context, properties, DEFAULT_ID)
  return new ShareConsumer({ ...common, groupId, acquireMode })
}

function acknowledgeTypeOf(args: ToolArgs): 'accept' | 'release' | 'reject' {
  if (args.has('reject')) return 'reject'
  return args.has('release') ? 'release' : 'accept'
}

/** Records that were not printed stay unacknowledged, and closing the consumer releases them. */
function toSource(
  { args, warn }: ToolContext,
  consumer: ShareConsumer,
  groupId: string,
): RecordSource<ShareRecord> {
  const type = acknowledgeTypeOf(args)
  const acknowledge = async (records: readonly ShareRecord[], as: typeof type): Promise<void> => {
    if (records.length === 0) return
    const failed = (await consumer.acknowledge(records, as)).filter((it) => it.error !== undefined)
    const [first] = failed
    if (first === undefined) return
    warn(
      `WARN Acknowledging ${failed.length} records from offset ${first.record.offset} of ${partitionNameOf(first.record)} failed: ${describeException(first.error!)}`,
    )
  }
  return {
    groupId,
    async poll(waitMsMax) {
      try {
        const records = await consumer.poll(waitMsMax)
        // Polling fetched records needs no I/O, so signals and heartbeats would otherwise wait.
        await setImmediate()
        return records
      } catch (error) {
        if (!isRetriable(error)) throw error
        await setTimeout(waitMsMax)
        return []
      }
    },
    settle({ printed, failed }) {
      void acknowledge(printed, type)
      void acknowledge(failed, 'reject')
    },
  }
}
