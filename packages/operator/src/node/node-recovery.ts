import { type Address, addressText } from '@samsa/base'
import { sendHttp } from '@samsa/base/node'

const REQUEST_TIMEOUT_MS = 3000
const RESPONSE_BYTES_MAX = 64 * 1024

/** Whether a node's `/readyz` reports that it is loading its logs. False if the node does not respond. */
export function isNodeRecovering(address: Address): Promise<boolean> {
  return sendHttp({
    url: `http://${addressText(address)}/readyz`,
    headers: {},
    proxy: 'none',
    timeMsMax: REQUEST_TIMEOUT_MS,
    responseBytesMax: RESPONSE_BYTES_MAX,
  }).then(
    ({ text }) => /"reason":"(loading logs|opening partitions)/.test(text),
    () => false,
  )
}
