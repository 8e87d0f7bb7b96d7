import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Address, ZERO_UUID } from '@samsa/base'
import { endProcess } from '@samsa/test/end-process'
import { eventually } from '@samsa/test/eventually'
import { buildKeyedBatch, IdempotentFrames, IN_FLIGHT_MAX } from '../saturate/idempotent-frames.ts'
import { type LoadTiming, measureLoads, type ShapeResult } from '../saturate/measure-loads.ts'
import { ProduceLoad } from '../saturate/produce-load.ts'
import { LOAD_DEFAULTS, measureProduce } from '../saturate/run-shape.ts'
import type { ClientShape } from '../saturate/shapes.ts'
import type { CostSide, SideSetup } from './sides.ts'

const START_MS_MAX = 60_000

/** Starts the flat server in a process of its own. It gets the same Produce requests as a broker, and no others. */
export async function startFlatSide({ nodeFlags, shape }: SideSetup): Promise<CostSide> {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-flat-'))
  const child = fork(new URL('flat-process.ts', import.meta.url), [directory], {
    execArgv: [...nodeFlags],
  })
  const signal = AbortSignal.timeout(START_MS_MAX)
  const [port] = (await once(child, 'message', { signal })) as [number]
  const address = { host: '127.0.0.1', port }
  const pid = child.pid!
  return {
    pids: [pid],
    run: async (timing) => {
      const options = { ...LOAD_DEFAULTS, ...timing, address, pid, skipsStallProbe: true }
      const result =
        'consumerGroups' in shape
          ? await measureIdempotent(shape, address, pid, timing)
          : (await measureProduce(shape, options, 'flat')).result
      await eventually(
        'the flat server deletes its files',
        () => readdirSync(directory).length === 0 || undefined,
      )
      return result
    },
    remove: async () => {
      await endProcess(child, 'SIGKILL')
      rmSync(directory, { recursive: true, force: true })
    },
  }
}

function measureIdempotent(
  shape: ClientShape,
  address: Address,
  pid: number,
  timing: LoadTiming,
): Promise<ShapeResult> {
  const batchBytes = buildKeyedBatch(shape, 0, 0).length
  const partitions = Array.from({ length: shape.partitions }, (_, partition) => partition)
  return measureLoads(
    { ...timing, shape, batchBytes, inFlight: IN_FLIGHT_MAX, addresses: [], pids: [pid] },
    (tally, onFailure) =>
      Array.from({ length: shape.connections }, (_, producerId) => {
        const frames = new IdempotentFrames(shape, ZERO_UUID, partitions, producerId)
        return new ProduceLoad(address, frames, batchBytes * shape.partitions, tally, onFailure)
      }),
  )
}
