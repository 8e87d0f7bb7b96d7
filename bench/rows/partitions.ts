import { definePartitionsOperation, measureOperation } from '../loads/targets/operations.ts'
import { defineOptions } from '../runner/options.ts'
import { BEFORE } from '../runner/results.ts'
import type { Benchmark } from '../runner/run.ts'
import { APACHE, SAMSA } from '../sides/brokers.ts'
import {
  beforeOptions,
  earlierProgram,
  samsaOptions,
  samsaProgram,
} from '../sides/samsa-program.ts'

const options = defineOptions({
  partitions: [4000, 'number of partitions'],
  apache: [false, 'also measure Apache Kafka'],
})

export const benchmark: Benchmark = {
  about: `Creates a topic on one node, writes to every partition, stops the node, starts it, writes again, kills it and starts it.
A start lasts from the launch until every partition responds to ListOffsets. The floor is a flat script that writes seven
files for each partition with one syncfs, and reads them again.`,
  options: [options, beforeOptions, samsaOptions],
  plan: { rounds: 3 },
  run: async () =>
    measureOperation(definePartitionsOperation(options.partitions), {
      ...(options.apache && { [APACHE]: 'apache' }),
      [SAMSA]: await samsaProgram(),
      ...(beforeOptions.before !== '' && { [BEFORE]: await earlierProgram()! }),
    }),
}
