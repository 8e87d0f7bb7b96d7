import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { endProcess } from '@samsa/test/end-process'
import { flushDisk, type LoadSide } from '../loads/load-side.ts'
import { computeSegmentBytes } from '../loads/retention.ts'
import { sustain } from '../loads/sustained-load.ts'
import {
  LOAD_DEFAULTS,
  type LoadOptions,
  measureConsume,
  measureProduce,
} from '../saturate/run-shape.ts'
import type { WorkloadShape } from '../saturate/shapes.ts'
import type { SecuredBroker } from '../security/secured-brokers.ts'

const START_MS_MAX = 60_000

export interface BareServer {
  readonly directory: string
  readonly options: LoadOptions
  /** Ends the server's process and deletes its files. */
  readonly remove: () => Promise<void>
}

/** The key store of a broker, and the settings with which its clients trust it. */
export type SinkTls = Pick<SecuredBroker, 'keyStore' | 'ssl'>

/** Starts the bare sink. */
export async function startSink(
  partitions: number,
  segmentBytes: number,
  tls?: SinkTls,
): Promise<BareServer> {
  const args = [partitions, segmentBytes, ...(tls === undefined ? [] : [tls.keyStore])]
  const sink = await startBareServer('sink-process.ts', args)
  const address = { ...tls?.ssl, ...sink.options.address }
  return { ...sink, options: { ...sink.options, address } }
}

/** Runs a script of this folder in a process of its own, which is removed at the latest when this process exits. */
async function startBareServer(
  script: string,
  args: readonly (string | number)[],
): Promise<BareServer> {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-sink-'))
  const child = fork(new URL(script, import.meta.url), [directory, ...args.map(String)], {
    execArgv: [],
  })
  const removeNow = (): void => {
    child.kill('SIGKILL')
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
  }
  process.once('exit', removeNow)
  const [port] = (await once(child, 'message', { signal: AbortSignal.timeout(START_MS_MAX) })) as [
    number,
  ]
  // If a round fails, the sink must not keep this process alive.
  child.unref()
  child.channel?.unref()
  const address = { host: '127.0.0.1', port }
  return {
    directory,
    options: { ...LOAD_DEFAULTS, address, pid: child.pid, skipsStallProbe: true },
    remove: async () => {
      child.ref()
      await endProcess(child, 'SIGKILL')
      process.off('exit', removeNow)
      removeNow()
    },
  }
}

/** Prepares a produce workload on the bare sink, with the same segments and retention as on the brokers. */
export async function openSinkLoad(
  shape: WorkloadShape,
  retainedBytes: number,
  tls?: SinkTls,
): Promise<LoadSide> {
  const segmentBytes = computeSegmentBytes(retainedBytes, shape.partitions)
  const { directory, options, remove } = await startSink(shape.partitions, segmentBytes, tls)
  return sustain([directory], retainedBytes, {
    name: tls === undefined ? 'bare sink' : 'bare TLS sink',
    pids: [options.pid!],
    // Filling the logs is enough of a warm-up for so little code.
    warmUp: { secondsMin: 0, secondsMax: 0 },
    run: async (seconds, warmUpSeconds) =>
      (await measureProduce(shape, { ...options, seconds, warmUpSeconds }, 'sink')).result,
    close: () => remove().then(() => flushDisk(tmpdir())),
  })
}

/** Prepares a consume workload on the bare sendfile server, with as much data as on the brokers. */
export async function openSendfileLoad(
  shape: WorkloadShape,
  bytes: number = LOAD_DEFAULTS.consumeBytes,
): Promise<LoadSide> {
  const { directory, options, remove } = await startBareServer('sendfile-process.ts', [
    shape.name,
    bytes,
  ])
  await flushDisk(directory)
  return {
    name: 'bare sendfile server',
    pids: [options.pid!],
    warmUp: { secondsMin: 1, secondsMax: 1 },
    run: (seconds, warmUpSeconds) =>
      measureConsume(shape, { ...options, seconds, warmUpSeconds }, 'sendfile'),
    close: () => remove().then(() => flushDisk(tmpdir())),
  }
}
