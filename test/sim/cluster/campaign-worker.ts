import { runSeed, type SeedRequest } from './campaign.ts'

/** Worker process for cluster simulations: runs each seed that the parent sends. */
process.on('message', (order: SeedRequest) => {
  void runSeed(order).then((outcome) => process.send!(outcome))
})
// Exit when the parent process disconnects, because it no longer needs the current simulation's result.
process.on('disconnect', () => process.exit())
