/** Of the calls to Kubernetes that one batch makes. */
const AT_ONCE_MAX = 8

/** Acts on a few items at a time. `act` has to catch its own failures. */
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
