import { nodeId } from '@samsa/base'
import { Cluster } from '@samsa/metadata/test-support'
import { registerControllerRecord, registerControllerRecordSchema } from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import { expect, test } from 'vitest'
import { checkVoterPorts } from '../../src/registration/voters-check.ts'

const voters = [1, 2, 3].map((id) => ({ id: nodeId(id), host: `node-${id}`, port: 9093 }))

function clusterWith(ports: Readonly<Record<number, number>>): Cluster {
  const cluster = new Cluster()
  const records = Object.entries(ports).map(([id, port]) => {
    const endpoint = { name: 'CONTROLLER', host: '10.0.0.1', port, securityProtocol: 0 }
    return metadataRecord(
      registerControllerRecordSchema,
      registerControllerRecord({
        controllerId: nodeId(Number(id)),
        endPoints: [{ ...endpoint, unknownTaggedFields: null }],
      }),
    )
  })
  cluster.commit(records)
  return cluster
}

test('different host names and unregistered controllers cause no warning', () => {
  expect(checkVoterPorts(voters, clusterWith({ 1: 9093, 2: 9093 }).image)).toBeUndefined()
})

test('a controller registered on a different port than listed causes a warning', () => {
  const warning = checkVoterPorts(voters, clusterWith({ 1: 9093, 3: 19_093 }).image)
  expect(warning).toContain('lists 3@node-3:9093')
  expect(warning).toContain('registered 10.0.0.1:19093')
})
