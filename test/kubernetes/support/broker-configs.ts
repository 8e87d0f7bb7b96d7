import type { Net } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { Admin, valueOf } from '@samsa/client'
import type { Pod, Stage } from '@samsa/operator/test-support'

const PLAIN_PORT = 9092

/**
 * Reads a config from each broker over the `plain` listener. Connects by pod IP address, because the test process
 * cannot resolve pod names.
 */
export const readBrokerConfigs: Stage['valuesOf'] = async (brokers, key) => {
  const doors = createNodeDoors()
  const addressOf = ({ status }: Pod): string => (status as { podIP: string }).podIP
  const addresses = new Map(brokers.map((pod) => [pod.metadata.name, addressOf(pod)]))
  const net: Net = {
    listen: (...args) => doors.net.listen(...args),
    connect: ({ host, port }) =>
      doors.net.connect({ host: addresses.get(host.split('.')[0]!) ?? host, port }),
  }
  const bootstrap = [...addresses.keys()].map((host) => ({ host, port: PLAIN_PORT }))
  const admin = new Admin({ ...doors, net, bootstrap, clientId: 'stories' })
  try {
    const outcomes = await admin.describeConfigs(
      bootstrap.map(({ host }) => ({ type: 'broker', name: host.split('-').at(-1)! })),
    )
    return outcomes.map((one) => valueOf(one).find(({ name }) => name === key)?.value ?? undefined)
  } finally {
    admin.close()
  }
}
