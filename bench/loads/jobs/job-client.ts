import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { endProcess } from '@samsa/test/end-process'
import { fastStartOptions } from '@samsa/test/peers/kafka'
import { OPERATION_MS_MAX } from '../../kafka/clients.ts'
import type { Load } from '../../runner/measure.ts'
import { startMeter } from '../../runner/process-stats.ts'
import { afterSuccess, own } from '../../runner/scope.ts'
import { apacheRelease } from '../../sides/brokers.ts'
import type { Job } from './jobs.table.ts'

export const CPU = 'CPU s'

/** Sends a command to Jobs.java, and resolves when it is done. */
export type JobClient = (command: string) => Promise<void>

export async function startJobClient(bootstrap: string): Promise<JobClient> {
  const source = join(import.meta.dirname, 'Jobs.java')
  const command = (await apacheRelease()).java(['-Xmx1g', ...fastStartOptions, source, bootstrap])
  const child = await own(
    () => spawn(...command),
    (it) => endProcess(it, 'SIGKILL'),
  )
  let log = ''
  child.stderr.on('data', (text: Buffer) => (log = (log + text.toString()).slice(-4000)))
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  return async (line) => {
    const timer = setTimeout(() => child.kill('SIGKILL'), OPERATION_MS_MAX)
    child.stdin.write(`${line}\n`)
    const { done } = await lines.next().finally(() => clearTimeout(timer))
    if (done === true) throw new Error(`the Java client failed or timed out in "${line}":\n${log}`)
  }
}

/**
 * A round repeats the job for its seconds, and returns the CPU time of one run. The time of a JVM's compiler threads is
 * left out, because it would end in a long run.
 */
export async function openJob(job: Job, send: JobClient, pids: readonly number[]): Promise<Load> {
  await send(`open ${job.call}`)
  afterSuccess(() => send('close'))
  return async (seconds) => {
    const endMs = performance.now() + 1000 * seconds
    let [runs, totalSeconds] = [0, 0]
    do {
      await send('reset')
      const read = startMeter(pids)
      await send('run')
      const { cpuSeconds, jitSeconds } = read()
      // The difference is negative if a compiler thread has exited.
      totalSeconds += cpuSeconds - Math.max(0, jitSeconds)
      runs++
    } while (performance.now() < endMs)
    return { [CPU]: totalSeconds / runs }
  }
}
