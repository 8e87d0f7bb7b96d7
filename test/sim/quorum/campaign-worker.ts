import { runSeedBatch, type SeedBatch } from './worker-pool.ts'

/** Worker process for KRaft quorum simulations: runs each batch of seeds that the parent sends. */
process.on('message', (order: SeedBatch) => {
  void runSeedBatch(order).then((report) => process.send!(report))
})
