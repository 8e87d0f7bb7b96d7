/** Reads and waits for the problems that broker b2 reports. */
import type { TieredCluster } from './tiered-cluster.ts'

export const problemsOf = async (cluster: TieredCluster): Promise<string> =>
  (await cluster.describe(2, 't')).problems.join('\n')

export const untilAdvised = (cluster: TieredCluster, advice: string): Promise<void> =>
  cluster.until(`b2 says "${advice}"`, async () => (await problemsOf(cluster)).includes(advice))

export const untilHealthy = (cluster: TieredCluster): Promise<void> =>
  cluster.until('b2 has no problem', async () => (await problemsOf(cluster)) === '')
