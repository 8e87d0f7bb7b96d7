import { expect, test } from 'vitest'
import { deploymentKind, podKind, secretKind, typeOf } from '../../src/kube/kinds.ts'
import { httpStatus, KubeError } from '../../src/kube/kube-error.ts'
import type { Pod } from '../../src/kube/objects.ts'
import { secretData } from '../../src/kube/secret-data.ts'
import { kafkaKind } from '../../src/resources/kinds.ts'
import { dryRunReplacement } from '../../src/runtime/dry-run.ts'
import { kafka, named, pool, readyStory, Story } from '../cluster/fixture.ts'
import { interceptedApi } from '../support/intercepted-api.ts'
import { changeSpec, restartsOf } from './fixture.ts'

const RECHECK_MS = 15_000

test('a node is not restarted while the API server refuses its new pod', async () => {
  const story = await readyStory()
  story.failing.set('dry-run create Pod', httpStatus.forbidden)
  expect(await changeSpec(story, { image: 'samsa:next' })).toEqual([])
  expect(story.condition()?.message).toMatch(/my-dual-0 is not restarted.*no dry-run create Pod/)
  story.failing.clear()
  expect(await restartsOf(story, () => story.pass(RECHECK_MS))).toEqual(['my-dual-0'])
})

test('the Entity Operator keeps its pod while the API server refuses the new one', async () => {
  const story = new Story()
  await story.apply(pool('dual'), kafka({ entityOperator: { topicOperator: {} } }))
  const before = story.api.all(deploymentKind)
  story.failing.set('dry-run create Pod', httpStatus.forbidden)
  await story.change(kafkaKind, 'my', { spec: { entityOperator: { userOperator: {} } } })
  expect(story.api.all(deploymentKind)).toEqual(before)
  expect(story.condition()?.message).toContain('no dry-run create Pod')
})

test('a node is not restarted while its template refers to a missing Secret or key', async () => {
  const story = await readyStory()
  const env = [{ name: 'A', valueFrom: { secretKeyRef: { name: 'extra', key: 'a' } } }]
  const putSecret = (key: string) =>
    restartsOf(story, async () => {
      await story.api.apply(secretKind, {
        ...typeOf(secretKind),
        metadata: named('extra'),
        data: secretData({ [key]: '1' }),
      })
      await story.pass(RECHECK_MS)
    })
  expect(await changeSpec(story, { template: { kafkaContainer: { env } } })).toEqual([])
  expect(story.condition()).toMatchObject({
    reason: 'MissingReference',
    message: expect.stringContaining('Secret extra, referenced in variable A, does not exist.'),
  })
  expect(await putSecret('b')).toEqual([])
  expect(story.condition()?.message).toContain('has no key a')
  expect(await putSecret('a')).toEqual(['my-dual-0'])
})

test.for([
  ['optional', [{ name: 'a', secret: { secretName: 'extra', optional: true } }]],
  [
    'created by a CSI driver',
    [
      { name: 'a', secret: { secretName: 'extra' } },
      { name: 'b', csi: { driver: 'store' } },
    ],
  ],
] as const)('a missing Secret that is %s does not block a restart', async ([, volumes]) => {
  expect(await changeSpec(await readyStory(), { template: { pod: { volumes } } })).toEqual([
    'my-dual-0',
  ])
})

test.for([
  ['pods=1', 'pods=3', 'pods=3', true],
  ['limits.memory=2Gi,pods=1', 'limits.memory=3Gi,pods=3', 'limits.memory=4Gi,pods=3', true],
  ['limits.memory=2Gi', 'limits.memory=3Gi', 'limits.memory=3500Mi', false],
] as const)(
  'a pod that requests %s of a quota with %s of %s replaces one with 1Gi: %s',
  async ([requested, used, limited, fits]) => {
    const api = interceptedApi(new Story().api, () => {
      const message = `pods "a" is forbidden: exceeded quota: q, requested: ${requested}, used: ${used}, limited: ${limited}`
      throw new KubeError(httpStatus.forbidden, message)
    })
    const containers = [{ name: 'kafka', image: 'samsa', resources: { limits: { memory: '1Gi' } } }]
    const pod: Pod = { ...typeOf(podKind), metadata: named('a'), spec: { containers } }
    const [outcome] = await Promise.allSettled([dryRunReplacement(api, podKind, pod, pod)])
    expect(outcome.status).toBe(fits ? 'fulfilled' : 'rejected')
  },
)
