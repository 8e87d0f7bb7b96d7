import { type ToolOutcome } from './apache-tools.ts'

const STACK_FRAME = /^\s*at \S+\(/

/**
 * Matches the size of a `__consumer_offsets` partition, which is masked because it depends on when the log cleaner
 * last ran.
 */
const CLEANED = /("__consumer_offsets-\d+","size":)\d+/

interface LogDirsOutput {
  readonly brokers: readonly {
    readonly broker: number
    readonly logDirs: readonly { readonly partitions: readonly object[] }[]
  }[]
}

/**
 * Returns a tool's output lines, sorted because many are in hash order. Masks what differs between runs: new IDs,
 * times, temporary directories, and the length and leader of the metadata log.
 */
export function normalizeLines({ output }: ToolOutcome): readonly string[] {
  return output
    .split('\n')
    .filter((line) => line.trim() !== '' && !STACK_FRAME.test(line))
    .flatMap((line) => (line.startsWith('{"brokers"') ? partitionsOf(line) : [masked(line)]))
    .toSorted()
}

function masked(line: string): string {
  return line
    .replaceAll(/\s+/g, ' ')
    .trim()
    .replace(/TopicId: \S+/, 'TopicId: ID')
    .replace(/(member|console-consumer)-[\w-]{36}/, '$1-ID')
    .replace(/^(Feature: .*) Epoch: \d+$/, '$1')
    .replace(/^(LeaderId|LeaderEpoch|HighWatermark|MaxFollowerLag\w*): -?\d+$/, '$1')
    .replace(/^(\d+ \S{22}) -?\d+ \d+ -?\d+ -?\d+ (?:Leader|Follower)$/, '$1 Voter')
    .replace(/(?<=Configs: )\S+/, (list) => list.split(',').toSorted().join(','))
    .replace(/(?<= for partitions ).*/, (list) => list.split(', ').toSorted().join(', '))
}

/** Converts kafka-log-dirs output to one line per directory and per partition. */
function partitionsOf(json: string): readonly string[] {
  const { brokers } = JSON.parse(json) as LogDirsOutput
  return brokers.flatMap(({ broker, logDirs }) =>
    logDirs.flatMap(({ partitions, ...directory }, at) => [
      `${broker} ${at} ${Object.keys(directory).join(' ')}`,
      ...partitions.map((partition) =>
        `${broker} ${at} ${JSON.stringify(partition)}`.replace(CLEANED, '$1'),
      ),
    ]),
  )
}
