import { type Admin, type ConfigResource, valueOf } from '@samsa/client'

/** The throttle configs of the cluster, of the given brokers and of all topics, as `resource key=value`. */
export async function listThrottles(
  admin: Admin,
  brokerIds: readonly number[],
): Promise<readonly string[]> {
  const resources: ConfigResource[] = [
    ...['', ...brokerIds].map((id) => ({ type: 'broker', name: `${id}` }) as const),
    ...(await admin.listTopics()).map(({ name }) => ({ type: 'topic', name }) as const),
  ]
  return (await admin.describeConfigs(resources)).flatMap((outcome, index) =>
    valueOf(outcome)
      .filter(({ name, source }) => /throttled|dirs\.io/.test(name) && source.startsWith('DYNAMIC'))
      .map(({ name, value }) => `${resources[index]!.name || 'cluster'} ${name}=${value}`),
  )
}
