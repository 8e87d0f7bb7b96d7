import { runSeed, type SeedRequest } from './campaign.ts'

/** Worker process for cluster simulations: runs each seed that the parent sends. */
process.on('message', (order: SeedRequest) => {
  void runSeed(order).then((outcome) => process.send!(outcome))
})
// The parent has disconnected, so the result of the current run is no longer needed.
process.on('disconnect', () => process.exit())
