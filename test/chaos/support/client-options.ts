import type { Address } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import type { ProducerOptions } from '@samsa/client'
import { createBatchTools, loadNodeAccelerators } from '@samsa/client/node'

export function createClientOptions(nodes: readonly Address[], clientId: string): ProducerOptions {
  return {
    ...createNodeDoors(),
    tools: createBatchTools(loadNodeAccelerators()),
    bootstrap: nodes.map(({ host, port }) => ({ host, port })),
    clientId,
  }
}
