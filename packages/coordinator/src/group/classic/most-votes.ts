import { inHashOrder, javaHash } from '@samsa/base'

/**
 * Returns the name with the most votes; undefined if there are no votes. Ties are broken as in Apache Kafka, by the
 * iteration order of a Java HashMap.
 */
export function mostVotes(votes: ReadonlyMap<string, number>): string | undefined {
  let best: string | undefined
  let most = 0
  for (const [name, count] of inHashOrder([...votes], ([name]) => javaHash(name))) {
    if (count <= most) continue
    best = name
    most = count
  }
  return best
}
