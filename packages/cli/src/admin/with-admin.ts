import type { Admin } from '@samsa/client'
import type { GivenBroker } from '../broker-options.ts'
import type { Terminal } from '../frame/terminal.ts'
import { troubleTeller } from '../tell-trouble.ts'
import { withRemedy } from './failures.ts'

/** Hundreds of topics take their time: until then a silent broker may be at work. */
const SLOW_MS = 10_000

/** Runs `task` with a client of the cluster that the options name. */
export async function withAdmin<Value>(
  terminal: Terminal,
  options: GivenBroker,
  task: (admin: Admin) => Promise<Value>,
): Promise<Value> {
  // Not before it is needed: help and mistyped options do without.
  const [client, { clusterOptionsFor, connect }] = await Promise.all([
    import('@samsa/client'),
    import('../connect.ts'),
  ])
  const tellTrouble = troubleTeller((line) => terminal.tell(line))
  const clusterOptions = await clusterOptionsFor(options)
  const admin = new client.Admin({
    ...clusterOptions,
    onTrouble: (trouble) => {
      if (trouble.error !== undefined || trouble.forMs >= SLOW_MS) tellTrouble(trouble)
    },
  })
  try {
    await connect(admin, options, clusterOptions)
    return await task(admin)
  } catch (error) {
    throw withRemedy(error)
  } finally {
    admin.close()
  }
}
