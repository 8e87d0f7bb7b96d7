import type { Admin } from '@samsa/client'
import { expect, test } from 'vitest'
import type { ClusterSettings } from '../src/format/manifest.ts'
import { planSettings } from '../src/plan/cluster-settings.ts'
import { Findings } from '../src/plan/findings.ts'

const [RESET, GRACE] = ['share.auto.offset.reset', 'samsa.share.leader.grace.ms']
const configs = { [RESET]: 'earliest', [GRACE]: '5000' }

test.for([
  [[RESET, GRACE], configs],
  [[RESET], { [RESET]: 'earliest' }],
] as const)('a cluster that knows the group configs %j gets %j', async ([known, set]) => {
  const admin = {
    describeConfigs: async () => [{ ok: true, value: known.map((name) => ({ name })) }],
    alterConfigs: async () => [{ ok: true }],
  } as unknown as Admin
  const stored = { groupConfigs: [{ groupId: 'g', configs }] } as unknown as ClusterSettings
  const { groupConfigs } = await planSettings(admin, stored, ['groups'], new Findings())
  expect(groupConfigs).toEqual([{ type: 'group', name: 'g', set }])
})
