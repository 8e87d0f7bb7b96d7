import { createMetrics, silentLogger } from '@samsa/base'
import { createChecksum, createCompression } from '@samsa/protocol'
import { Simulation } from '@samsa/testkit'
import { expect, test } from 'vitest'
import { formatNode, loneNodeConfig, startNode } from '../../src/index.ts'
import { exposedInstruments } from '../../src/metrics/sections/instruments.ts'

test('every storage instrument is exposed as a metric', async () => {
  const simulation = new Simulation({ seed: 1 })
  const { doors } = simulation.host('node')
  const tools = {
    checksum: createChecksum({ native: undefined }),
    compression: createCompression({ lz4WasmBytes: undefined, reuseContexts: false }),
  }
  const config = loneNodeConfig({ logDir: '/data' })
  const metrics = createMetrics()
  await simulation.complete(async () => {
    await formatNode({ config, doors, tools })
    const node = await startNode({ config, doors, tools, logger: silentLogger, metrics })
    await node.stop()
  })
  const names = new Set<string>()
  metrics.visit((name) => names.add(name))
  expect([...names].sort()).toEqual([...exposedInstruments].sort())
})
