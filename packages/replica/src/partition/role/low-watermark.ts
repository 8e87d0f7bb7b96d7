import type { Offset } from '@samsa/base'
import { type Brokers, isLive } from './follower-progress.ts'
import type { Leading } from './role.ts'

/** Returns the smallest log start offset among the live replicas; −1 while one of them has not fetched yet. */
export function lowWatermarkOf(role: Leading, logStartOffset: Offset, brokers: Brokers): Offset {
  let low = logStartOffset
  for (const follower of role.followers) {
    if (follower.logStartOffset < low && isLive(brokers, follower.id)) low = follower.logStartOffset
  }
  return low
}
