import { expect, test } from 'vitest'
import { deploymentKind, podKind, secretKind, typeOf } from '../../src/kube/kinds.ts'
import { httpStatus, KubeError } from '../../src/kube/kube-error.ts'
import type { Deployment, Pod } from '../../src/kube/objects.ts'
import { secretData } from '../../src/kube/secret-data.ts'
import { kafkaKind, podSetKind } from '../../src/resources/kinds.ts'
import { dryRunDeploymentPod, dryRunReplacement } from '../../src/runtime/dry-run.ts'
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

test('a refused pod does not reach the StrimziPodSet, so an evicted pod still comes back', async () => {
  const story = await readyStory()
  const before = story.api.all(podSetKind)
  story.failing.set('dry-run create Pod', httpStatus.forbidden)
  await changeSpec(story, { template: { pod: { securityContext: { runAsUser: 0 } } } })
  expect(story.api.all(podSetKind)).toEqual(before)
})

test('a node is not restarted for a new config while the API server refuses its pod', async () => {
  const story = await readyStory()
  story.failing.set('dry-run create Pod', httpStatus.forbidden)
  expect(await changeSpec(story, { config: { 'auto.create.topics.enable': false } })).toEqual([])
  expect(story.condition()?.message).toMatch(/my-dual-0 is not restarted.*no dry-run create Pod/)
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
  ['pods=1', 'pods=4', 'pods=3', false],
  ['limits.memory=1Gi', 'limits.memory=3Gi', 'limits.memory=2Gi', false],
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

const memory = (name: string, amount: string) => ({
  name,
  image: 'samsa',
  resources: { limits: { memory: amount } },
})

/** An API server whose quota is full, and which counts 2Gi for each new pod. */
const withFullQuota = ({ api }: Story) =>
  interceptedApi(api, (request) => {
    if (request !== 'dry-run create Pod') return
    const message = `pods "a" is forbidden: exceeded quota: q, requested: limits.memory=2Gi, used: limits.memory=6Gi, limited: limits.memory=6Gi`
    throw new KubeError(httpStatus.forbidden, message)
  })

test.for([
  ['a sidecar', { initContainers: [{ ...memory('proxy', '1Gi'), restartPolicy: 'Always' }] }],
  ['a larger init container', { initContainers: [memory('init', '2Gi')] }],
  ['the overhead of a RuntimeClass', { overhead: { memory: '1Gi' } }],
] as const)('deleting a pod also frees the quota of %s', async ([, rest]) => {
  const spec = { containers: [memory('kafka', '1Gi')], ...rest }
  const pod: Pod = { ...typeOf(podKind), metadata: named('a'), spec }
  await expect(
    dryRunReplacement(withFullQuota(new Story()), podKind, pod, pod),
  ).resolves.toBeUndefined()
})

test("a Deployment frees the quota of its pod, which may have more than the template's resources", async () => {
  const story = new Story()
  const labels = { app: 'a' }
  const template = { metadata: { labels }, spec: { containers: [{ name: 'a', image: 'samsa' }] } }
  const deployment: Deployment = {
    ...typeOf(deploymentKind),
    metadata: named('a'),
    spec: { template },
  }
  await story.api.create(podKind, {
    ...typeOf(podKind),
    metadata: { ...named('a-1'), labels },
    spec: { containers: [memory('a', '2Gi')] },
  })
  await expect(
    dryRunDeploymentPod(withFullQuota(story), deployment, deployment),
  ).resolves.toBeUndefined()
})
