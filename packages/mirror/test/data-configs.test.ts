import { expect, test } from 'vitest'
import { describeStricterConfigs } from '../src/source/data-configs.ts'

const configsOf = (policy: string, retentionMs: string): Map<string, string> =>
  new Map(Object.entries({ 'cleanup.policy': policy, 'retention.ms': retentionMs }))

test('advice to change the cleanup policy first raises the limits that would take effect', () => {
  const source = configsOf('delete', '-1')
  expect(describeStricterConfigs('t', source, configsOf('compact', '7')).join()).toContain(
    'Set retention.ms=-1, then cleanup.policy=delete there.',
  )
  expect(describeStricterConfigs('t', source, configsOf('compact', '-1')).join()).toContain(
    'Set cleanup.policy=delete there.',
  )
})
