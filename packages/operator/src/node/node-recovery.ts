import { get } from 'node:http'
import { text } from 'node:stream/consumers'
import type { Address } from '@samsa/base'

const REQUEST_TIMEOUT_MS = 3000

/** Whether a node's `/readyz` reports that it is loading its logs. False if the node does not respond. */
export function isNodeRecovering({ host, port }: Address): Promise<boolean> {
  const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS)
  return new Promise<string>((resolve, reject) => {
    const options = { host, port, path: '/readyz', agent: false, signal }
    get(options, (response) => resolve(text(response))).on('error', reject)
  }).then(
    (body) => /"reason":"(loading logs|opening partitions)/.test(body),
    () => false,
  )
}
