import { afterAll, beforeAll, beforeEach } from 'vitest'
import { type ClusterNeeds, KubeCluster, whyNoCluster } from './kube-cluster.ts'

export interface UsedCluster {
  (): KubeCluster
  /**
   * Whether the Kubernetes cluster was started. A test file's own `beforeAll` must check this, because it runs even if
   * the tests are skipped.
   */
  isAvailable(): boolean
}

/** Starts one cluster for all tests of a file. If none is available, the tests are skipped with the reason. */
export function useCluster(needs: ClusterNeeds): UsedCluster {
  let reason: string | undefined
  let cluster: KubeCluster | undefined
  beforeAll(async () => {
    reason = await whyNoCluster(needs)
    if (reason === undefined) cluster = await KubeCluster.start(needs)
  })
  afterAll(() => cluster?.stop())
  beforeEach(({ skip }) => skip(reason !== undefined, reason))
  return Object.assign(() => cluster!, { isAvailable: () => cluster !== undefined })
}
