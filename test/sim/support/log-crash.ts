import type { CrashMode } from '@samsa/testkit'
import { LogWorld, type LogWorldOptions } from './log-world.ts'

/** Returns the number of simulation events that the test's log operations take without a crash. */
export async function eventsOf(options: LogWorldOptions): Promise<number> {
  const world = new LogWorld(options)
  await world.prepare()
  return world.runScript(1_000_000)
}

/**
 * Runs the test's log operations up to the given simulation event, simulates a crash, and verifies the recovered
 * log. Then crashes the process again and verifies the log once more.
 */
export async function crashAt(
  options: LogWorldOptions,
  event: number,
  mode: CrashMode | 'process',
): Promise<void> {
  const world = new LogWorld(options)
  await world.prepare()
  await world.runScript(event)
  world.crash(mode)
  await world.verify()
  world.crash('process')
  await world.verify()
}
