/** Java's `String.hashCode`: a signed 32-bit hash over UTF-16 code units. */
export function javaHash(text: string): number {
  let hash = 0
  for (let at = 0; at < text.length; at++) hash = (Math.imul(hash, 31) + text.charCodeAt(at)) | 0
  return hash
}

/**
 * Returns items in the order in which a Java `HashMap` or `HashSet` iterates over them, which decides some of
 * Apache Kafka's results. Pass the items in insertion order, and the capacity given to the map's constructor.
 */
export function inHashOrder<Item>(
  items: readonly Item[],
  hashOf: (item: Item) => number,
  initialCapacity: number = 16,
): readonly Item[] {
  let capacity = 1
  while (capacity < initialCapacity || items.length > capacity * 0.75) capacity *= 2
  return items
    .map((item) => ({ item, hash: hashOf(item) }))
    .map(({ item, hash }) => ({ item, bucket: (hash ^ (hash >>> 16)) & (capacity - 1) }))
    .sort((one, other) => one.bucket - other.bucket)
    .map(({ item }) => item)
}
