import { afterAll, beforeAll, beforeEach } from 'vitest'
import { type ClusterNeeds, KubeCluster, whyNoCluster } from './kube-cluster.ts'

export interface UsedCluster {
  (): KubeCluster
  /** For a later `beforeAll`, which runs also where the tests are skipped. */
  isThere(): boolean
}

/** One cluster for the tests of a file, which are skipped with the reason where there is none. */
export function useCluster(needs: ClusterNeeds): UsedCluster {
  let reason: string | undefined
  let cluster: KubeCluster | undefined
  beforeAll(async () => {
    reason = await whyNoCluster(needs)
    if (reason === undefined) cluster = await KubeCluster.start(needs)
  })
  afterAll(() => cluster?.stop())
  beforeEach(({ skip }) => skip(reason !== undefined, reason))
  return Object.assign(() => cluster!, { isThere: () => cluster !== undefined })
}
