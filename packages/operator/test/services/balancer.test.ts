import { balancer, createBalancer } from '@samsa/balancer'
import { expect, test } from 'vitest'
import {
  configMapKind,
  deploymentKind,
  networkPolicyKind,
  secretKind,
  serviceKind,
  typeOf,
} from '../../src/kube/kinds.ts'
import { secretData, secretText } from '../../src/kube/secret-data.ts'
import { kafkaKind } from '../../src/resources/kinds.ts'
import { cluster, kafka, named, pool, Story } from '../cluster/fixture.ts'
import { restartsOf, warningOf } from '../rolling/fixture.ts'
import { loadInPod } from './load-settings.ts'

test('the balancer is added and removed without restarting a node, and accepts its pod’s files', async () => {
  const story = new Story()
  const resources = { limits: { cpu: '2' } }
  await story.apply(
    pool('a', { resources }),
    kafka({ kafka: { authorization: { type: 'simple' } } }),
  )
  const set = (cruiseControl: object | null) =>
    restartsOf(story, () => story.change(kafkaKind, cluster.name, { spec: { cruiseControl } }))
  const setUsers = async (users: string): Promise<void> => {
    const secret = { ...typeOf(secretKind), metadata: named('users'), data: secretData({ users }) }
    await story.api.apply(secretKind, secret)
    await story.pass(120_000)
  }
  await setUsers('alice: secret, ADMIN')
  const cruiseControl = {
    config: { 'default.goals': 'RackAwareGoal, DiskCapacityGoal,\n', 'self.healing.enabled': true },
    brokerCapacity: {
      inboundNetwork: '1MiB/s',
      overrides: [{ brokers: [0], inboundNetwork: '2048B/s' }],
    },
    apiUsers: {
      type: 'hashLoginService',
      valueFrom: { secretKeyRef: { name: 'users', key: 'users' } },
    },
  }
  expect(await set(cruiseControl)).toEqual([])
  expect(story.condition()?.message).toContain('has a role other than VIEWER and USER in line 1')
  await setUsers('alice: secret, viewer\n')
  expect(story.condition()?.type).toBe('Ready')
  expect(warningOf(story, 'IgnoredFields')).toContain('config.self.healing.enabled')

  const objects = [...story.api.all(secretKind), ...story.api.all(configMapKind)]
  const { context } = await loadInPod(balancer, {
    objects,
    deployment: story.api.all(deploymentKind)[0]!,
    clock: story.clock,
  })
  const { core } = await createBalancer(context)
  core.admin.close()
  expect(core.config.goals.defaults).toEqual(['RackAwareGoal', 'DiskCapacityGoal'])
  expect([0, 1].map((id) => core.config.capacities?.(id))).toMatchObject([
    { cpuCores: 2, bytesInPerSecondMax: 2048 },
    { cpuCores: undefined, bytesInPerSecondMax: 2 ** 20 },
  ])
  expect(
    secretText(
      await story.api.get(secretKind, named('my-cruise-control-api')),
      'cruise-control.authFile',
    ),
  ).toMatch(/^rebalance-operator: \w{32},ADMIN\nhealthcheck: \w{32},USER\nalice: secret,VIEWER\n$/)
  const listNames = () =>
    [deploymentKind, serviceKind, configMapKind, secretKind, networkPolicyKind]
      .flatMap((kind) => story.names(kind))
      .filter((name) => name.includes('cruise'))
  expect(listNames().join(' ').replaceAll('cruise-control', 'cc')).toBe(
    'my-cc my-cc my-cc-config my-cc-api my-cc-certs my-network-policy-cc',
  )
  expect(await set(null)).toEqual([expect.stringMatching(/^my-cruise-control-/)])
  expect(listNames()).toEqual([])
})
