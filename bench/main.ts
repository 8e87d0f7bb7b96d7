import { compareCluster } from './cluster/command.ts'
import { cold } from './cold/command.ts'
import { commands as timeCommands } from './commands/command.ts'
import { compareCleaningLatency } from './compare/cleaning-latency.ts'
import { compareCompaction } from './compare/compaction.ts'
import { compareSaturation } from './compare/saturation.ts'
import { compareTools } from './compare/tools.ts'
import { embed } from './embed/command.ts'
import { micro } from './micro/command.ts'
import { compareOperations } from './operations/command.ts'
import { records } from './records/command.ts'
import { saturate } from './saturate/command.ts'
import { compareSecurity } from './security/command.ts'
import { starts } from './starts/command.ts'
import { threads } from './threads/command.ts'

const USAGE = `usage: pnpm bench COMMAND [--help]
  micro                what the hot paths cost, one after another
  saturate             replays encoded requests at the highest rate that a broker takes
  commands             how long commands take as whole processes
  records              a million short records through samsa produce and consume
  compare-saturation   the same on Samsa and Apache Kafka, interleaved   (SAMSA_PEERS_KIT)
  compare-tools        Apache Kafka's own tools on both, interleaved     (SAMSA_PEERS_KIT)
  compare-cluster      three nodes of both: load, fail-over, many topics (SAMSA_PEERS_KIT)
  compare-operations   moves, restarts and many partitions on both       (SAMSA_PEERS_KIT)
  compare-security     TLS traffic, handshake storms and logins on both  (SAMSA_PEERS_KIT)
  threads              several nodes in one process: start, memory, CPU, independence
  embed                how long a node for a test takes until its first record
  starts               how long both take to start on the same data      (SAMSA_PEERS_KIT)
  compaction           what the log cleaners of both read in a second    (SAMSA_PEERS_KIT)
  cleaning-latency     how long records take while the log cleaners work (SAMSA_PEERS_KIT)
  cold                 one consumer of data that is on the disk, on both (SAMSA_PEERS_KIT)`

const commands: ReadonlyMap<string, (args: readonly string[]) => Promise<void>> = new Map([
  ['micro', micro],
  ['saturate', saturate],
  ['commands', timeCommands],
  ['records', records],
  ['compare-saturation', compareSaturation],
  ['compare-tools', compareTools],
  ['compare-cluster', compareCluster],
  ['compare-operations', compareOperations],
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
