import { javaHash } from '@samsa/protocol'

/** Bucket count of a Java HashMap with up to twelve entries, needed to break ties as Apache Kafka does. */
const BUCKETS = 16

/**
 * Returns the name with the most votes; undefined if there are no votes. Ties are broken as in Apache Kafka, by the
 * iteration order of a Java HashMap.
 */
export function mostVotes(votes: ReadonlyMap<string, number>): string | undefined {
  let best: string | undefined
  let most = 0
  for (const [name, count] of votes) {
    const isAhead = best === undefined || bucketOf(name) < bucketOf(best)
    if (count > most || (count === most && isAhead)) {
      best = name
      most = count
    }
  }
  return best
}

function bucketOf(text: string): number {
  const hash = javaHash(text)
  return (hash ^ (hash >>> 16)) & (BUCKETS - 1)
}
