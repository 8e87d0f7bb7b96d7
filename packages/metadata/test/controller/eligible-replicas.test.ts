import { nodeId } from '@samsa/base'
import {
  ErrorCode,
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
} from '@samsa/protocol'
import { testUuid } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { assignDirectories } from '../../src/controller/operations/assign-directories.ts'
import { fenceBroker } from '../../src/controller/operations/broker-state.ts'
import { updateFeatures } from '../../src/controller/operations/update-features.ts'
import {
  ELIGIBLE_LEADER_REPLICAS_VERSION as ELR,
  METADATA_VERSION,
} from '../../src/image/features.ts'
import { ControllerBench, registrationOf } from '../support/controller-bench.ts'
import { level, partition, topic } from '../support/records.ts'

test('an ELR replica that is recreated after a directory failure is not elected', () => {
  const bench = new ControllerBench(30, { 'min.insync.replicas': '2' }).addBrokers(2)
  const [topicId, lost] = [testUuid(1), testUuid(2)]
  const directories = [registrationOf(1).directories[0]!, lost]
  const fields = { replicas: [1, 2], eligibleLeaderReplicas: [2], directories }
  bench.write([level(ELR, 1), topic('a', topicId), partition(topicId, 0, fields)])
  const directoryId = registrationOf(2).directories[0]!
  bench.run(assignDirectories(nodeId(2), [{ topicId, partition: 0, directoryId }]))
  bench.run(fenceBroker(nodeId(1)))
  expect(bench.image.topics.byId(topicId)!.partitions).toMatchObject([
    { leader: -1, eligibleLeaderReplicas: [1] },
  ])
})

test('ELR requires a metadata.version whose records support it', () => {
  const bench = new ControllerBench(22)
  const raise = (levels: Record<string, number>): number => {
    const featureUpdates = Object.entries(levels).map(([feature, maxVersionLevel]) =>
      updateFeaturesRequestFeatureUpdate({ feature, maxVersionLevel }),
    )
    const request = updateFeaturesRequest({ featureUpdates })
    return bench.run(updateFeatures({ request, nodeId: nodeId(1), includesFeatureResults: false }))
      .errorCode
  }
  expect(raise({ [ELR]: 1 })).toBe(ErrorCode.INVALID_UPDATE_VERSION)
  expect(raise({ [ELR]: 1, [METADATA_VERSION]: 23 })).toBe(ErrorCode.NONE)
})
