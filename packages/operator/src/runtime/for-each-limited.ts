/** Maximum concurrent Kubernetes calls in one batch. */
const AT_ONCE_MAX = 8

/** Runs a callback for each item with limited concurrency. The callback must catch its own errors. */
export async function forEachLimited<Item>(
  items: readonly Item[],
  act: (item: Item) => Promise<void>,
): Promise<void> {
  const left = items.values()
  const take = async (): Promise<void> => {
    for (const item of left) await act(item)
  }
  await Promise.all(Array.from({ length: AT_ONCE_MAX }, take))
}
