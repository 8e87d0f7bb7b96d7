import type { StaticConfig } from '@samsa/broker'
import { describeStorage, formatStorage, randomUuid, standaloneNotice } from '@samsa/broker/server'
import { checkedConfig } from '../config-of.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { ensureClusterKnown, formatOptions, formattingOf } from '../format-options.ts'
import { flag, text } from '../frame/option.ts'
import { outputOption } from '../frame/output.ts'
import { boolean, list, nullable, number, object, string } from '../frame/shape.ts'
import { show } from '../frame/show.ts'
import { propertiesFileOf } from '../properties-file.ts'

const config = text({
  short: 'c',
  value: 'FILE',
  about: 'server.properties of the node',
  isRequired: true,
  completes: 'file',
})

const formattedShape = object('', {
  clusterId: string('', 'J8dvM2RcQ1y0xGqEgY2a3A'),
  formatted: list('log directories that were formatted', string('', '/var/lib/samsa')),
  alreadyFormatted: list('those that were left as they are', string('', '/mnt/second')),
  away: list(
    'those that had data when the node last ran, and none can be read there now',
    string('', '/mnt/third'),
  ),
})

export const storageFormatCommand: Command = command({
  options: {
    config,
    'cluster-id': text({
      short: 't',
      value: 'ID',
      about: "the cluster's id (samsa storage random-uuid)",
      without: 'a fresh one, for a node that is alone',
    }),
    'ignore-formatted': flag({
      short: 'g',
      about: 'leave directories alone that are formatted already',
    }),
    ...formatOptions,
    ...outputOption,
  },
  json: formattedShape,

  async run({ options, terminal }) {
    const node = await configFrom(options.config)
    const formatting = formattingOf(options)
    if (options['cluster-id'] === undefined) await ensureClusterKnown(node, formatting)
    const storage = await formatStorage({
      config: node,
      clusterId: options['cluster-id'],
      ignoreFormatted: options['ignore-formatted'],
      ...formatting,
    })
    const { clusterId, formatted, alreadyFormatted, away = [] } = storage
    const told = { clusterId, formatted, alreadyFormatted, away }
    const why = 'it had data when the node last ran, and none can be read there now'
    await show(terminal, options.output, formattedShape, told, () =>
      [
        ...formatted.map((path) => `Formatted ${path} for cluster ${clusterId}.\n`),
        ...alreadyFormatted.map((path) => `Left ${path} as it is: formatted already.\n`),
        ...away.map((path) => `Left ${path} as it is: ${why}. Is its disk mounted?\n`),
      ].join(''),
    )
    const notice = standaloneNotice(node, formatting.initialQuorum)
    if (notice !== undefined && formatted.includes(node.metadataLogDir)) terminal.tell(notice)
    return ExitCode.done
  },
})

const storageShape = object('', {
  directories: list(
    'log directories that are formatted',
    object('', {
      path: string('', '/var/lib/samsa'),
      clusterId: string('', 'J8dvM2RcQ1y0xGqEgY2a3A'),
      nodeId: number('', 1),
      directoryId: string('', 'mNoAfBOnSVSpbhZzn2n3cg'),
      hasMetadataLog: boolean('whether the metadata log lies in it', true),
    }),
  ),
  metadataLog: nullable(
    object("this node's copy; null without one", {
      lastEpoch: number('leader epoch of its last record', 3),
      endOffset: number('offset after its last record', 1042),
      voters: nullable(
        string(
          'as for --initial-controllers; null if they are static',
          '1@localhost:9093:mNoAfBOnSVSpbhZzn2n3cg',
        ),
      ),
    }),
  ),
  problems: list('what keeps a node from starting', string('', '/mnt/second does not exist.')),
})

export const storageInfoCommand: Command = command({
  options: { config, ...outputOption },
  json: storageShape,

  async run({ options, terminal }) {
    const storage = await describeStorage(await configFrom(options.config))
    await show(terminal, options.output, storageShape, storage, ({ directories, metadataLog }) =>
      [
        ...directories.map(({ path, clusterId, nodeId, directoryId, hasMetadataLog }) => {
          const also = hasMetadataLog ? ', with the metadata log' : ''
          return `${path}: cluster ${clusterId}, node ${nodeId}, directory ${directoryId}${also}\n`
        }),
        metadataLog &&
          `metadata log: last epoch ${metadataLog.lastEpoch}, end offset ${metadataLog.endOffset}\n`,
        metadataLog?.voters && `voters: ${metadataLog.voters}\n`,
      ].join(''),
    )
    for (const line of storage.problems) terminal.tell(line)
    return storage.problems.length === 0 ? ExitCode.done : ExitCode.failed
  },
})

const uuidShape = object('', { uuid: string('', 'J8dvM2RcQ1y0xGqEgY2a3A') })

export const storageRandomUuidCommand: Command = command({
  options: outputOption,
  json: uuidShape,

  async run({ options, terminal }) {
    const made = { uuid: randomUuid() }
    await show(terminal, options.output, uuidShape, made, ({ uuid }) => `${uuid}\n`)
    return ExitCode.done
  },
})

async function configFrom(path: string): Promise<StaticConfig> {
  const { text: propertiesText } = await propertiesFileOf(path)
  return checkedConfig({ propertiesText, environment: process.env, isForStorage: true }, path)
}
