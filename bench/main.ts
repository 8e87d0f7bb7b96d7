import { compareCluster } from './cluster/command.ts'
import { cold } from './cold/command.ts'
import { commands as timeCommands } from './commands/command.ts'
import { compareCleaningLatency } from './compare/cleaning-latency.ts'
import { compareCompaction } from './compare/compaction.ts'
import { compareSaturation } from './compare/saturation.ts'
import { compareTools } from './compare/tools.ts'
import { compareCoordinators } from './coordinators/command.ts'
import { embed } from './embed/command.ts'
import { micro } from './micro/command.ts'
import { compareOperations } from './operations/command.ts'
import { records } from './records/command.ts'
import { saturate } from './saturate/command.ts'
import { compareSecurity } from './security/command.ts'
import { starts } from './starts/command.ts'
import { threads } from './threads/command.ts'

const USAGE = `usage: pnpm bench COMMAND [--help]
  micro                microbenchmarks of the hot paths
  saturate             maximum throughput of a broker, with pre-encoded requests
  commands             run time of CLI commands, including process start
  records              throughput of samsa produce and samsa consume
  threads              several nodes in one process: startup, memory, CPU, isolation
  embed                time from startKafka to the first acknowledged record

Comparisons with Apache Kafka (set SAMSA_PEERS_KIT):
  compare-saturation   maximum throughput of one broker
  compare-tools        results of Apache Kafka's own performance tools
  compare-cluster      three nodes: load, failover, creating many topics
  compare-operations   reassignments, rolling restarts, many partitions
  compare-coordinators transactions, offset commits and consumer groups
  compare-security     TLS throughput, handshake storms, SASL logins
  starts               startup time on the same data
  compaction           log cleaner throughput
  cleaning-latency     end-to-end latency while the log cleaner runs
  cold                 consumer throughput with a cold page cache`

const commands: ReadonlyMap<string, (args: readonly string[]) => Promise<void>> = new Map([
  ['micro', micro],
  ['saturate', saturate],
  ['commands', timeCommands],
  ['records', records],
  ['compare-saturation', compareSaturation],
  ['compare-tools', compareTools],
  ['compare-cluster', compareCluster],
  ['compare-operations', compareOperations],
  ['compare-coordinators', compareCoordinators],
  ['compare-security', compareSecurity],
  ['threads', threads],
  ['starts', starts],
  ['embed', embed],
  ['compaction', compareCompaction],
  ['cleaning-latency', compareCleaningLatency],
  ['cold', cold],
])

const [name, ...rest] = process.argv.slice(2).filter((argument) => argument !== '--')
const command = commands.get(name ?? '')
if (command === undefined) {
  process.stderr.write(`${USAGE}\n`)
  process.exitCode = 2
} else {
  try {
    await command(rest)
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
    process.exitCode = 1
  }
}
