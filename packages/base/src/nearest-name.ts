/** Maximum edit distance for a suggestion. An edit inserts, deletes or replaces a letter, or swaps two. */
const EDITS_MAX = 2
/** Minimum length of a mistyped name for which a longer name that starts with it is suggested. */
const PREFIX_LENGTH_MIN = 3

/** Returns the edit distance between two names, stopping early once it exceeds `EDITS_MAX`. */
function editDistance(one: string, other: string): number {
  let older: number[] = []
  let before = Array.from({ length: other.length + 1 }, (_, index) => index)
  for (let row = 1; row <= one.length; row++) {
    const now = [row]
    for (let column = 1; column <= other.length; column++) {
      const isSame = one[row - 1] === other[column - 1]
      const changed = (before[column - 1] ?? 0) + (isSame ? 0 : 1)
      let least = Math.min(changed, (before[column] ?? 0) + 1, (now[column - 1] ?? 0) + 1)
      const isSwapped = one[row - 1] === other[column - 2] && one[row - 2] === other[column - 1]
      if (isSwapped && row > 1 && column > 1) least = Math.min(least, (older[column - 2] ?? 0) + 1)
      now.push(least)
    }
    if (Math.min(...now) > EDITS_MAX) return EDITS_MAX + 1
    older = before
    before = now
  }
  return before.at(-1) ?? 0
}

/**
 * Suggests the intended name for a typo: the closest of `names` by edit distance, otherwise the only one that
 * starts with `name`. Undefined if there is none.
 */
export function nearestName(name: string, names: Iterable<string>): string | undefined {
  let nearest: string | undefined
  let editsMin = EDITS_MAX + 1
  const longer: string[] = []
  for (const candidate of names) {
    if (name.length >= PREFIX_LENGTH_MIN && candidate.startsWith(name)) longer.push(candidate)
    if (Math.abs(candidate.length - name.length) >= editsMin) continue
    const edits = editDistance(name, candidate)
    if (edits < editsMin) [nearest, editsMin] = [candidate, edits]
  }
  return nearest ?? (longer.length === 1 ? longer[0] : undefined)
}
