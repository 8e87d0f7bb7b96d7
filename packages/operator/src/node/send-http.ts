import { HttpTransport, sendHttp } from '@samsa/base/node'
import type { SendHttp } from '../runtime/send-http.ts'

/** Longer than the 30 seconds for which a Connect worker may validate a config. */
const REQUEST_MS_MAX = 45_000
const RESPONSE_BYTES_MAX = 8 * 1024 * 1024

/** Calls the REST API of Kafka Connect or of the balancer. They are the operator's own pods, so no proxy is used. */
export const sendRestRequest: SendHttp = (method, url, body, options = {}) => {
  const { headers, trusted, responseBytesMax = RESPONSE_BYTES_MAX } = options
  return sendHttp({
    method,
    url,
    body,
    headers: { ...headers, ...(body !== undefined && { 'content-type': 'application/json' }) },
    transport: new HttpTransport({ proxy: 'none', agentOptions: () => ({ ca: trusted }) }),
    timeMsMax: REQUEST_MS_MAX,
    responseBytesMax,
  })
}
