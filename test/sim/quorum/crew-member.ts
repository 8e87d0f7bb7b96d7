import { carryOut, type Order } from './crew.ts'

/** Worker process of a quorum campaign: runs each batch of seeds that the parent sends. */
process.on('message', (order: Order) => {
  void carryOut(order).then((report) => process.send!(report))
})
