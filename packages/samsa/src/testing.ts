import type * as api from '../types/testing.d.ts'
import { startKafka } from './testing/start-kafka.ts'

export { startKafka }

/** Loads its code on first use, because most tests need only `startKafka`. */
export const faultTest: typeof api.faultTest = async (options) => {
  const { runFaultTest } = await import('./fault-test/index.ts')
  const { startHookedCluster } = await import('./testing/hooked-cluster.ts')
  return runFaultTest(options, startHookedCluster)
}
