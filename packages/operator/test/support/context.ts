import { type Clock, createMetrics, silentLogger } from '@samsa/base'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import type { OperatorContext } from '../../src/runtime/context.ts'
import { MemoryApi } from './memory-api.ts'

export function memoryContext(clock: Clock): OperatorContext & { readonly api: MemoryApi } {
  const api = new MemoryApi(clock)
  return { api, clock, random: new SeededRandom(1), logger: silentLogger, metrics: createMetrics() }
}
