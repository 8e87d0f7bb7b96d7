const LIST_CHARACTERS_MAX = 150

/** Formats a list as `a, b and 7 more`, short enough for an Event's note. The first item is always included. */
export function boundedList<Item>(items: readonly Item[], nameOf: (item: Item) => string): string {
  let text = ''
  for (const [at, item] of items.entries()) {
    const longer = at === 0 ? nameOf(item) : `${text}, ${nameOf(item)}`
    if (at > 0 && longer.length > LIST_CHARACTERS_MAX)
      return `${text} and ${items.length - at} more`
    text = longer
  }
  return text
}
