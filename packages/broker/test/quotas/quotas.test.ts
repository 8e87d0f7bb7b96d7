import { canonicalIp, MemoryAccount } from '@samsa/base'
import { alterClientQuotas, describeClientQuotas, emptyImage } from '@samsa/metadata'
import { ANONYMOUS, type ConnectionInfo, RequestContext } from '@samsa/network'
import {
  alterClientQuotasRequest,
  clientQuotaRecord,
  type ClientQuotaRecord,
  describeClientQuotasRequest,
  fetchApi,
  fetchRequest,
  metadataApi,
  voteApi,
} from '@samsa/protocol'
import { describe, expect, test } from 'vitest'
import { ClientQuota } from '../../src/quotas/client-quota.ts'
import { Exemptions } from '../../src/quotas/exemptions.ts'
import { allowEverything } from '../../src/security/authorizer.ts'

type Entity = Readonly<Record<string, string | null>>

const KEY = 'producer_byte_rate'
const IP_KEY = 'connection_creation_rate'
const unknownTaggedFields = null
const alice = { user: 'alice', clientId: 'app' }

const partsOf = (entity: Entity): ClientQuotaRecord['entity'] =>
  Object.entries(entity).map(([entityType, entityName]) => ({
    entityType,
    entityName,
    unknownTaggedFields,
  }))

/**
 * Quota entities in Kafka's order of precedence. The test uses each entity's rank as its quota value, to identify
 * which entity matched.
 */
const levels = (
  [
    { user: 'alice', 'client-id': 'app' },
    { user: 'alice', 'client-id': null },
    { user: 'alice' },
    { user: null, 'client-id': 'app' },
    { user: null, 'client-id': null },
    { user: null },
    { 'client-id': 'app' },
    { 'client-id': null },
  ] as Entity[]
).map((entity, index) => clientQuotaRecord({ entity: partsOf(entity), key: KEY, value: index + 1 }))

function quotaOf(records: readonly ClientQuotaRecord[]): ClientQuota {
  const quota = new ClientQuota(
    KEY,
    { samplesMax: 11, sampleMs: 1000 },
    new MemoryAccount('quotas', 16 * 2 ** 20),
  )
  quota.update(records.map((after) => ({ before: undefined, after })))
  return quota
}

describe('the quota of a client', () => {
  test('the highest of the eight precedence levels that is set applies', () => {
    for (let chosen = 0; chosen < 256; chosen++) {
      const records = levels.filter((_, index) => (chosen & (1 << index)) !== 0)
      expect(quotaOf(records).limitOf(alice)).toBe(records[0]?.value ?? Infinity)
    }
  })

  test('when a quota is removed, the next level applies, and none after the last', () => {
    const quota = quotaOf(levels)
    for (const before of levels) {
      expect(quota.limitOf(alice)).toBe(before.value)
      quota.update([{ before, after: undefined }])
    }
    expect(quota.isSet).toBe(false)
  })

  test('clients share a quota only if they differ in a part that its entity lacks', () => {
    const ranksSharedWith = (other: typeof alice): number[] =>
      levels.flatMap((record) => {
        const quota = quotaOf([record])
        return quota.meterOf(alice, 0) === quota.meterOf(other, 0) ? [record.value] : []
      })
    expect(ranksSharedWith({ ...alice, clientId: 'other' })).toEqual([3, 6])
    expect(ranksSharedWith({ ...alice, user: 'bob' })).toEqual([7, 8])
  })

  test.each([
    [10, 25_000, 20_000],
    [10_000, 1000, 420],
  ])(
    'meters with ids of %i characters are bounded and expire, and an active one is kept',
    (length, count, keptMax) => {
      const quota = quotaOf(levels.slice(-1))
      const inUse = quota.meterOf(alice, 0)
      for (let index = 0; index < count; index++) {
        quota.meterOf({ user: 'bob', clientId: String(index).padEnd(length) }, index * 10)
        quota.meterOf(alice, index * 10)
      }
      expect(quota.meterOf(alice, count * 10)).toBe(inUse)
      expect(quota.meters(count * 10).length).toBeLessThanOrEqual(keptMax)
      expect(quota.meters(count * 10 + 3_600_000)).toHaveLength(0)
    },
  )

  test.each([true, false])(
    'requests of nodes are exempt only with ClusterAction (%s)',
    (isAllowed) => {
      const services = { authorizer: { ...allowEverything, allows: () => isAllowed } }
      const isExempt = (requestApiKey: number, request: unknown): boolean => {
        const header = {
          requestApiKey,
          requestApiVersion: 12,
          correlationId: 0,
          clientId: null,
          unknownTaggedFields,
        }
        const connection = { principal: ANONYMOUS } as ConnectionInfo
        return new Exemptions().covers(new RequestContext(services, connection, header, 0), request)
      }
      expect(isExempt(fetchApi.key, fetchRequest({ replicaId: 2 }))).toBe(isAllowed)
      expect(isExempt(voteApi.key, {})).toBe(isAllowed)
      expect(isExempt(fetchApi.key, fetchRequest({ replicaId: -1 }))).toBe(false)
      expect(isExempt(metadataApi.key, {})).toBe(false)
    },
  )
})

describe('altering quotas', () => {
  function decide(entity: Entity, changes: [key: string, value: number][], validateOnly = false) {
    const ops = changes.map(([key, value]) => ({ key, value, remove: false, unknownTaggedFields }))
    const entries = [{ entity: partsOf(entity), ops, unknownTaggedFields }]
    const operation = alterClientQuotas(alterClientQuotasRequest({ entries, validateOnly }))
    const { records, response } = operation.decide(emptyImage, {} as never)
    return [records.length, response!.entries[0]!.errorMessage]
  }

  test.each<[Entity, string, number, string]>([
    [{}, KEY, 1, 'Invalid empty client quota entity'],
    [{ group: 'g' }, KEY, 1, 'Unhandled client quota entity type: group'],
    [{ user: '' }, KEY, 1, 'Empty user not supported'],
    [{ user: 'u', ip: null }, KEY, 1, 'Invalid quota entity combination'],
    [{ ip: '1.2.3.256' }, IP_KEY, 1, '1.2.3.256 is not a valid IP'],
    [{ ip: null }, KEY, 1, `Invalid configuration key ${KEY}`],
    [{ user: 'u' }, IP_KEY, 1, `Invalid configuration key ${IP_KEY}`],
    [{ user: 'u' }, KEY, 0, 'must be greater than 0'],
    [{ user: 'u' }, KEY, NaN, 'must be greater than 0'],
    [{ user: 'u' }, KEY, 1.5, 'cannot be a fractional value'],
    [{ user: 'u' }, KEY, 1e19, 'too large for a LONG'],
    [{ ip: null }, IP_KEY, 2 ** 31, 'too large for an INT'],
  ])('%j with %s=%d is rejected: %s', (entity, key, value, message) => {
    expect(decide(entity, [[key, value]])).toEqual([0, expect.stringContaining(message)])
  })

  test("an entity's changes are applied atomically", () => {
    const good: [string, number][] = [
      [KEY, 1],
      ['request_percentage', 0.5],
    ]
    expect(decide({ user: null }, good)).toEqual([2, null])
    expect(decide({ user: null }, good, true)).toEqual([0, null])
    expect(decide({ user: null }, [...good, ['x', 1]])).toEqual([0, 'Invalid configuration key x'])
    expect(decide({ user: null }, [...good, [KEY, 2]])).toEqual([
      0,
      'Ignoring duplicate entity ClientQuotaEntity(entries={user=null})',
    ])
  })

  test('IP addresses are normalized', () => {
    expect(['::1', '[FE80::0a%eth0]', '::ffff:10.0.0.1'].map(canonicalIp)).toEqual([
      '0:0:0:0:0:0:0:1',
      'fe80:0:0:0:0:0:0:a',
      '10.0.0.1',
    ])
    for (const text of ['host', '1.2.3', '1::2::3', '1:2', '::g', ':::'])
      expect(canonicalIp(text)).toBeUndefined()
  })
})

describe('describing quotas', () => {
  const [EXACT, DEFAULT, SPECIFIED] = [0, 1, 2]
  const clientQuotas = emptyImage.clientQuotas.with(
    levels.map((record) => [String(record.value), record]),
  )

  /**
   * Runs a DescribeClientQuotas filter. Returns the matching entities' positions in Kafka's quota precedence order,
   * or the error message.
   */
  function found(strict: boolean, ...parts: [type: string, matchType: number, match?: string][]) {
    const components = parts.map(([entityType, matchType, match]) => ({
      entityType,
      matchType,
      match: match ?? null,
      unknownTaggedFields,
    }))
    const { entries, errorMessage } = describeClientQuotas(
      { clientQuotas },
      describeClientQuotasRequest({ components, strict }),
    )
    return entries?.map(({ values }) => values[0]!.value) ?? errorMessage
  }

  test('a filter finds entities by name, default or type', () => {
    expect(found(false)).toHaveLength(8)
    expect(found(true)).toEqual([])
    expect(found(false, ['user', EXACT, 'alice'])).toEqual([1, 2, 3])
    expect(found(true, ['user', SPECIFIED])).toEqual([3, 6])
    expect(found(false, ['user', DEFAULT], ['client-id', SPECIFIED])).toEqual([4, 5])
  })

  test('an invalid filter is rejected', () => {
    expect(found(false, ['group', DEFAULT])).toBe('Unsupported entity type group')
    expect(found(false, ['user', 3])).toBe('Unknown match type 3')
    expect(found(false, ['user', EXACT])).toContain('set match string to null')
    expect(found(false, ['user', DEFAULT, 'u'])).toContain('also specified a match string')
    expect(found(false, ['user', DEFAULT], ['user', DEFAULT])).toContain('more than once')
    expect(found(false, ['user', DEFAULT], ['ip', DEFAULT])).toContain('should not be used with')
  })
})
