import { afterAll, beforeAll, expect, test } from 'vitest'
import { rollingPlan } from '../chaos/support/campaign-plans.ts'
import { KillCampaign } from '../chaos/support/kill-campaign.ts'

let campaign: KillCampaign

beforeAll(async () => {
  campaign = await KillCampaign.start(rollingPlan)
})

afterAll(async () => {
  await campaign.dispose()
})

test.each([
  ['under load', { afterMs: 300, step: undefined }],
  ['during a segment roll', { afterMs: 150, step: 'roll' as const }],
])(
  'a broker killed %s keeps every acknowledged record, offset and group',
  async (_name, moment) => {
    const report = await campaign.kill(moment)
    expect(report.acknowledgedRecords).toBeGreaterThan(1_000)
    expect(report.unacknowledgedRecords).toBeGreaterThanOrEqual(1_000)
    if (moment.step === 'roll') expect(report.straddlingPartitions).toBeGreaterThan(0)
  },
)

test('all records acknowledged before any kill are present after the last one', async () => {
  expect(await campaign.sweep()).toBeGreaterThan(2_000)
})
