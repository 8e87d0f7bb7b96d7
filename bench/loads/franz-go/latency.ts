/** End-to-end latency at light load, as a real client sees it. franz-go has no JIT compiler that would add its own. */
import { join } from 'node:path'
import type { Servers } from '../../kafka/clients.ts'
import { computeUsage, takeSnapshot } from '../../kafka/measure-loads.ts'
import { flushDisk, openTopic } from '../../kafka/topics.ts'
import type { Load } from '../../runner/measure.ts'
import { createDirectory, inRepository, runTool } from '../../runner/scope.ts'
import { summarizeLatencies } from '../../runner/statistics.ts'

export const FRANZ_GO_LOAD = 'end-to-end franz-go'

const PARTITIONS = 12
const RECORDS_PER_SECOND = 1000
const RECORD_BYTES = 200
/** Load before each measurement, once every partition has delivered a record. */
const LEAD_IN_SECONDS = 0.5

/** One idempotent producer with `acks=all` and no linger, and one consumer. */
export async function openFranzGoLoad(servers: Servers): Promise<Load> {
  const program = join(createDirectory(), 'latency')
  // The module of the franz-go test client pins the version.
  const module = inRepository('test/compat/judges/go')
  await runTool('go', [
    '-C',
    module,
    'build',
    '-o',
    program,
    join(import.meta.dirname, 'latency.go'),
  ])
  const { name } = await openTopic(servers, PARTITIONS)
  await flushDisk()
  return async (seconds) => {
    const count = Math.ceil((LEAD_IN_SECONDS + seconds) * RECORDS_PER_SECOND)
    const args = [servers.bootstrap, name, PARTITIONS, RECORDS_PER_SECOND, RECORD_BYTES, count]
    const before = takeSnapshot(servers.pids)
    const latenciesMs = (await runTool(program, args.map(String))).split('\n').map(Number)
    return {
      ...computeUsage(before, takeSnapshot(servers.pids), count * RECORD_BYTES),
      ...summarizeLatencies(latenciesMs.slice(LEAD_IN_SECONDS * RECORDS_PER_SECOND)),
    }
  }
}
