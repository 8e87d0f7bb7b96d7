import { createBatchTools, loadNodeAccelerators, createCredentialAccess } from '@samsa/client/node'
import { createConnectService } from '@samsa/connect'
import { defineSource } from '@samsa/connect/api'
import { createLocalHost } from '@samsa/connect/host'
import { corePlugins } from '@samsa/connect/plugins'
import type { ServiceDefinition } from '@samsa/service'

/** A log position that a double cannot hold. */
export const LARGE_POSITION: bigint = 2n ** 53n + 1n

/**
 * Returns Connect with its plug-ins in this thread, which starts faster. Its one connector, `Ledger`, writes a record,
 * or fails while its `host` is in `downHosts`.
 */
export function createTestConnect(downHosts: ReadonlySet<string>): ServiceDefinition {
  const ledger = defineSource({
    name: 'test.LedgerConnector',
    config: { host: { type: 'string', about: 'The server to read.' } },
    async *read({ config: { host }, signal }) {
      if (downHosts.has(host))
        throw new Error('cannot read the ledger', {
          cause: new Error(`${host} refused the connection`),
        })
      const offsets = [{ partition: { host }, offset: { position: LARGE_POSITION } }]
      yield { records: [{ topic: 'ledger', value: 'entry' }], offsets }
      if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve))
    },
  })
  return createConnectService((worker, { doors, logger, version }) => {
    const clients = {
      ...doors,
      ...createCredentialAccess(),
      tools: createBatchTools(loadNodeAccelerators()),
    }
    return createLocalHost({ plugins: [ledger, ...corePlugins], worker, logger, version, clients })
  })
}
