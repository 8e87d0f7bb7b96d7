import { Completion, type Logger, nodeId, silentLogger, type Uuid } from '@samsa/base'
import { Cluster } from '@samsa/metadata/test-support'
import {
  type ControllerRegistrationRequest,
  controllerRegistrationResponse,
  registerControllerRecord,
  registerControllerRecordSchema,
} from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import { testUuid, turn } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { ControllerRegistrar } from '../../src/registration/controller-registrar.ts'

const SELF = nodeId(1)

test('a controller registers until its incarnation is in the metadata, and stops if another takes its id', async () => {
  const cluster = new Cluster()
  const requested: Uuid[] = []
  const logged: string[] = []
  const logger: Logger = { ...silentLogger, log: (_level, message) => logged.push(message) }
  const registrar = new ControllerRegistrar({
    nodeId: SELF,
    logger,
    incarnationId: testUuid(2),
    endpoints: [],
    channel: {
      send: (_api, request) => {
        requested.push((request as ControllerRegistrationRequest).incarnationId)
        return Completion.of(controllerRegistrationResponse({}) as never)
      },
    },
  })
  cluster.subscribe(registrar)
  const know = async (incarnationId: Uuid): Promise<void> => {
    const record = registerControllerRecord({ controllerId: SELF, incarnationId })
    cluster.commit([metadataRecord(registerControllerRecordSchema, record)])
    await turn()
  }
  await know(testUuid(1))
  expect(requested).toEqual([])
  cluster.setFeature('metadata.version', 30)
  await turn()
  expect(requested).toEqual([testUuid(2)])
  await know(testUuid(2))
  await know(testUuid(3))
  cluster.createTopic('t')
  await turn()
  expect(requested).toEqual([testUuid(2)])
  expect(logged).toEqual(['another controller is running with node.id=1: stop one of the two'])
})
