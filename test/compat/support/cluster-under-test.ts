import { startBundled } from './bundled-node.ts'

/** The broker that the third-party clients run against: Samsa, or the one at `SAMSA_COMPAT_BOOTSTRAP`. */
export interface ClusterUnderTest {
  readonly bootstrap: string
  /** Restarts the broker. Returns false, and does nothing, for an external broker. */
  restart(): Promise<boolean>
  dispose(): Promise<void>
}

export async function startCluster(): Promise<ClusterUnderTest> {
  const bootstrap = process.env['SAMSA_COMPAT_BOOTSTRAP']
  if (bootstrap !== undefined) {
    return { bootstrap, restart: () => Promise.resolve(false), dispose: () => Promise.resolve() }
  }
  const broker = await startBundled({
    overrides: ['num.partitions=2', 'log.cleaner.backoff.ms=100'],
  })
  return {
    bootstrap: broker.bootstrap,
    restart: async () => {
      await broker.restart()
      return true
    },
    dispose: () => broker.dispose(),
  }
}
