/** Compares two texts by line, in the unified format of `diff -u`. */

const CONTEXT_LINES = 3
/** The table of common lengths is limited to this. A larger change is shown as one removal and one addition. */
const CELLS_MAX = 16_000_000

/** Returns the hunks, or '' if the texts are equal. Both texts end with a line break. */
export function diffLines(before: string, after: string): string {
  const lines = markLines(before.split('\n').slice(0, -1), after.split('\n').slice(0, -1))
  const isShown = (index: number): boolean =>
    lines
      .slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1)
      .some((line) => line[0] !== ' ')
  let [text, oldLine, newLine] = ['', 1, 1]
  for (let start = 0, end = 1; start < lines.length; start = end++) {
    while (end < lines.length && isShown(end) === isShown(start)) end++
    const run = lines.slice(start, end)
    const [oldCount, newCount] = ['+', '-'].map(
      (mark) => run.filter((line) => line[0] !== mark).length,
    )
    if (isShown(start))
      text += `@@ -${oldLine},${oldCount} +${newLine},${newCount} @@\n${run.join('\n')}\n`
    oldLine += oldCount!
    newLine += newCount!
  }
  return text
}

/** A line of JSON gains or loses its comma when its neighbour is added or removed, which is no change of its own. */
const isSame = (one: string | undefined, other: string | undefined): boolean =>
  one === other || one === `${other},` || other === `${one},`

/** Returns all lines, each after `-`, `+` or a blank. */
export function markLines(before: readonly string[], after: readonly string[]): readonly string[] {
  const shortest = Math.min(before.length, after.length)
  let [head, tail] = [0, 0]
  while (head < shortest && isSame(before[head], after[head])) head++
  while (head + tail < shortest && isSame(before.at(-1 - tail), after.at(-1 - tail))) tail++
  const [removed, added] = [
    before.slice(head, before.length - tail),
    after.slice(head, after.length - tail),
  ]
  const mark = (sign: string, lines: readonly string[]): string[] =>
    lines.map((line) => sign + line)
  const middle =
    removed.length * added.length > CELLS_MAX
      ? [...mark('-', removed), ...mark('+', added)]
      : alignLines(removed, added)
  return [
    ...mark(' ', after.slice(0, head)),
    ...middle,
    ...mark(' ', after.slice(after.length - tail)),
  ]
}

/** Keeps the longest common subsequence of lines. */
function alignLines(before: readonly string[], after: readonly string[]): readonly string[] {
  const width = after.length + 1
  const lengths = new Uint16Array((before.length + 1) * width)
  const lengthAt = (row: number, column: number): number => lengths[row * width + column]!
  const [left, right] = [before, after].map((lines) => lines.map((line) => line.replace(/,$/, '')))
  for (let row = before.length - 1; row >= 0; row--)
    for (let column = after.length - 1; column >= 0; column--)
      lengths[row * width + column] =
        left![row] === right![column]
          ? lengthAt(row + 1, column + 1) + 1
          : Math.max(lengthAt(row + 1, column), lengthAt(row, column + 1))
  const lines: string[] = []
  for (let row = 0, column = 0; row < before.length || column < after.length;) {
    const isRemoved =
      row < before.length &&
      (column === after.length || lengthAt(row + 1, column) >= lengthAt(row, column + 1))
    if (left![row] === right![column]) {
      lines.push(` ${after[column++]}`)
      row++
    } else lines.push(isRemoved ? `-${before[row++]}` : `+${after[column++]}`)
  }
  return lines
}
