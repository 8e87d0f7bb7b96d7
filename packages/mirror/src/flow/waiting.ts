import { Admin } from '@samsa/client'
import type { FlowCluster } from './flow.ts'

/** Keeps an interval of 0 from becoming a busy loop. */
const INTERVAL_MS_MIN = 100

/** Creates an admin client that the signal closes, which ends its calls with CLIENT_CLOSED. */
export function openAdmin(cluster: FlowCluster, signal: AbortSignal): Admin {
  const admin = new Admin(cluster.clients.admin)
  if (signal.aborted) admin.close()
  else signal.addEventListener('abort', () => admin.close(), { once: true })
  return admin
}

/** Reads a periodic job's `*.enabled` and `*.interval.seconds`. Returns Infinity if disabled or negative. */
export function intervalMsOf<Duty extends string>(
  config: NoInfer<Record<`${Duty}.enabled`, boolean> & Record<`${Duty}.interval.seconds`, number>>,
  duty: Duty,
): number {
  const seconds = Number(config[`${duty}.interval.seconds` as const])
  const isEnabled = Boolean(config[`${duty}.enabled` as const])
  return isEnabled && seconds >= 0 ? Math.max(seconds * 1000, INTERVAL_MS_MIN) : Infinity
}
