import {
  clockCases,
  computeCases,
  defineConformanceTests,
  diskFileCases,
  diskNameCases,
  netDataCases,
  netLifecycleCases,
  randomCases,
} from '../src/conformance/index.ts'
import { simulatedWorld } from './support/worlds.ts'

for (const round of [1, 2]) {
  const seeded = (index: number) => simulatedWorld(round * 1000 + index)
  defineConformanceTests(`the simulated clock, round ${round}`, clockCases, seeded)
  defineConformanceTests(`the simulated random numbers, round ${round}`, randomCases, seeded)
  defineConformanceTests(`files of the simulated disk, round ${round}`, diskFileCases, seeded)
  defineConformanceTests(`names of the simulated disk, round ${round}`, diskNameCases, seeded)
  defineConformanceTests(`bytes of the simulated network, round ${round}`, netDataCases, seeded)
  defineConformanceTests(
    `connections of the simulated network, round ${round}`,
    netLifecycleCases,
    seeded,
  )
  defineConformanceTests(`simulated tasks, round ${round}`, computeCases, seeded)
}
