/** Maximum entries per tree node. A larger node is split. */
const NODE_ENTRIES_MAX = 32
/** A B+ tree node with fewer entries than this is merged with a neighbor. */
const NODE_ENTRIES_MIN = 8

interface Leaf<Value> {
  readonly isLeaf: true
  readonly keys: readonly string[]
  readonly values: readonly Value[]
}

interface Branch<Value> {
  readonly isLeaf: false
  /** The smallest key in each child's subtree. */
  readonly keys: readonly string[]
  readonly children: readonly Node<Value>[]
}

type Node<Value> = Leaf<Value> | Branch<Value>

/** The values of one key in two versions of a map. At most one of them is undefined. */
export interface Change<Value> {
  readonly before: Value | undefined
  readonly after: Value | undefined
}

/**
 * An immutable map sorted by key (by UTF-16 code unit, as Kafka compares names). It is a B+ tree whose versions
 * share unchanged nodes. A change copies one node per level, four in a map of 100,000 entries. See ADR 0008 for
 * measurements.
 */
export class SortedMap<Value> {
  readonly size: number
  readonly #root: Node<Value>

  private constructor(size: number, root: Node<Value>) {
    this.size = size
    this.#root = root
  }

  static empty<Value>(): SortedMap<Value> {
    return new SortedMap<Value>(0, { isLeaf: true, keys: [], values: [] })
  }

  get(key: string): Value | undefined {
    let node = this.#root
    while (!node.isLeaf) node = node.children[childAt(node.keys, key)]!
    const index = firstNotBelow(node.keys, key)
    return node.keys[index] === key ? node.values[index] : undefined
  }

  has(key: string): boolean {
    return this.get(key) !== undefined
  }

  set(key: string, value: Value): SortedMap<Value> {
    const size = this.has(key) ? this.size : this.size + 1
    const nodes = inserted(this.#root, key, value)
    const root = nodes.length === 1 ? nodes[0]! : branchOf(nodes)
    return new SortedMap(size, root)
  }

  delete(key: string): SortedMap<Value> {
    if (!this.has(key)) return this
    let root = removed(this.#root, key)
    while (!root.isLeaf && root.children.length === 1) root = root.children[0]!
    return new SortedMap(this.size - 1, root)
  }

  /** Applies the changes in order. An undefined value deletes the key. */
  with(changes: Iterable<readonly [key: string, value: Value | undefined]>): SortedMap<Value> {
    const all = [...changes]
    if (all.length > NODE_ENTRIES_MAX) return this.#withMany(new Map(all))
    let map: SortedMap<Value> = this
    for (const [key, value] of all) {
      map = value === undefined ? map.delete(key) : map.set(key, value)
    }
    return map
  }

  /** Copies each tree node at most once, however many of its keys change. */
  #withMany(changed: ReadonlyMap<string, Value | undefined>): SortedMap<Value> {
    let { size } = this
    const changeLeaf = (leaf: Leaf<Value>, changedKeys: readonly string[]): Node<Value>[] => {
      const leaves = changedLeaf(leaf, changedKeys, changed)
      size += leaves.reduce((sum, { keys }) => sum + keys.length, 0) - leaf.keys.length
      return leaves
    }
    let level = changedNode(this.#root, [...changed.keys()].sort(), changeLeaf)
    while (level.length > 1) level = divide(level).map((children) => branchOf(children))
    let [root] = level
    if (root === undefined) return SortedMap.empty()
    while (!root.isLeaf && root.children.length === 1) root = root.children[0]!
    return new SortedMap(size, root)
  }

  /** Iterates over the entries in ascending key order, skipping keys below the given one. */
  *entries(from: string = ''): Generator<[key: string, value: Value], void, undefined> {
    yield* entriesOf(this.#root, from)
  }

  *values(from: string = ''): Generator<Value, void, undefined> {
    for (const { keys, values } of leavesOf(this.#root, from))
      for (let index = firstNotBelow(keys, from); index < keys.length; index++) yield values[index]!
  }

  *valuesWithPrefix(prefix: string): Generator<Value, void, undefined> {
    for (const [key, value] of entriesOf(this.#root, prefix)) {
      if (!key.startsWith(prefix)) return
      yield value
    }
  }

  /**
   * Iterates over the keys whose value is not the same object in an earlier version. Tree nodes that both versions
   * share are skipped, so the cost follows the number of changes.
   */
  *changesSince(earlier: SortedMap<Value>): Generator<Change<Value>, void, undefined> {
    const [oldLeaves, newLeaves] = findUnsharedLeaves(earlier.#root, this.#root)
    const [old, now] = [new LeafCursor(oldLeaves), new LeafCursor(newLeaves)]
    while (old.key !== undefined || now.key !== undefined) {
      if (old.key === now.key) {
        const before = old.take()
        const after = now.take()
        if (before !== after) yield { before, after }
      } else if (now.key === undefined || (old.key !== undefined && old.key < now.key))
        yield { before: old.take(), after: undefined }
      else yield { before: undefined, after: now.take() }
    }
  }
}

/** Reads the entries of leaves in order. It allocates nothing per entry, because a large change touches most leaves. */
class LeafCursor<Value> {
  readonly #leaves: readonly Leaf<Value>[]
  #leaf = 0
  #index = 0

  constructor(nodes: readonly Node<Value>[]) {
    this.#leaves = nodes.filter((node) => node.isLeaf).filter(({ keys }) => keys.length > 0)
  }

  /** Undefined after the last entry. */
  get key(): string | undefined {
    return this.#leaves[this.#leaf]?.keys[this.#index]
  }

  /** Returns the value of `key`, and moves to the next entry. */
  take(): Value {
    const { values } = this.#leaves[this.#leaf]!
    const value = values[this.#index++]!
    if (this.#index === values.length) {
      this.#leaf++
      this.#index = 0
    }
    return value
  }
}

/** Returns the leaves of each tree that the other tree lacks, in key order. */
function findUnsharedLeaves<Value>(
  one: Node<Value>,
  other: Node<Value>,
): [Node<Value>[], Node<Value>[]] {
  let [left, right] = [[one], [other]]
  const [leftHeight, rightHeight] = [heightOf(one), heightOf(other)]
  for (let height = Math.max(leftHeight, rightHeight); ; height--) {
    const shared = new Set(left).intersection(new Set(right))
    left = left.filter((node) => !shared.has(node))
    right = right.filter((node) => !shared.has(node))
    if (height === 0) return [left, right]
    if (height <= leftHeight) left = left.flatMap(childrenOf)
    if (height <= rightHeight) right = right.flatMap(childrenOf)
  }
}

function heightOf<Value>(node: Node<Value>): number {
  return node.isLeaf ? 0 : 1 + heightOf(node.children[0]!)
}

function childrenOf<Value>(node: Node<Value>): readonly Node<Value>[] {
  return node.isLeaf ? [] : node.children
}

/** Returns the nodes, of the same height, that replace a node after changes to these sorted keys. */
function changedNode<Value>(
  node: Node<Value>,
  changedKeys: readonly string[],
  changeLeaf: (leaf: Leaf<Value>, changedKeys: readonly string[]) => Node<Value>[],
): Node<Value>[] {
  if (node.isLeaf) return changeLeaf(node, changedKeys)
  let start = 0
  const children = node.children.flatMap((child, index) => {
    const next = node.keys[index + 1]
    const end = next === undefined ? changedKeys.length : firstNotBelow(changedKeys, next)
    const own = changedKeys.slice(start, end)
    start = end
    return own.length === 0 ? [child] : changedNode(child, own, changeLeaf)
  })
  return divide(withSmallJoined(children)).map((part) => branchOf(part))
}

function changedLeaf<Value>(
  leaf: Leaf<Value>,
  changedKeys: readonly string[],
  changed: ReadonlyMap<string, Value | undefined>,
): Node<Value>[] {
  const [keys, values] = [leaf.keys.slice(), leaf.values.slice()]
  for (const key of changedKeys) {
    const index = firstNotBelow(keys, key)
    const oldCount = keys[index] === key ? 1 : 0
    const value = changed.get(key)
    if (value === undefined) {
      keys.splice(index, oldCount)
      values.splice(index, oldCount)
    } else {
      keys.splice(index, oldCount, key)
      values.splice(index, oldCount, value)
    }
  }
  const valueParts = divide(values)
  return divide(keys).map((part, at) => ({ isLeaf: true, keys: part, values: valueParts[at]! }))
}

/** Merges each of these adjacent nodes that has too few entries with a neighbor. A node stays too small only if it has none. */
function withSmallJoined<Value>(nodes: readonly Node<Value>[]): Node<Value>[] {
  const result: Node<Value>[] = []
  for (const node of nodes) {
    const last = result.at(-1)
    if (last === undefined || Math.min(last.keys.length, node.keys.length) >= NODE_ENTRIES_MIN)
      result.push(node)
    else result.splice(-1, 1, ...joined(last, node))
  }
  return result
}

/** Divides items evenly among as few tree nodes as can hold them. */
function divide<Item>(items: readonly Item[]): Item[][] {
  const length = Math.ceil(items.length / NODE_ENTRIES_MAX)
  if (length === 1) return [items.slice()]
  const startOf = (index: number): number => Math.floor((index * items.length) / length)
  return Array.from({ length }, (_, index) => items.slice(startOf(index), startOf(index + 1)))
}

/** Returns the index of the first key ≥ `key`. */
function firstNotBelow(keys: readonly string[], key: string): number {
  let low = 0
  let high = keys.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (keys[middle]! < key) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns the index of the child that would contain `key`. */
function childAt(keys: readonly string[], key: string): number {
  const index = firstNotBelow(keys, key)
  if (index < keys.length && keys[index] === key) return index
  return index === 0 ? 0 : index - 1
}

function smallestKey<Value>(node: Node<Value>): string {
  return node.keys[0] ?? ''
}

function branchOf<Value>(children: readonly Node<Value>[]): Branch<Value> {
  return { isLeaf: false, keys: children.map((child) => smallestKey(child)), children }
}

function withChild<Value>(
  { keys, children }: Branch<Value>,
  index: number,
  child: Node<Value>,
): Branch<Value> {
  const key = smallestKey(child)
  return {
    isLeaf: false,
    keys: keys[index] === key ? keys : keys.toSpliced(index, 1, key),
    children: children.toSpliced(index, 1, child),
  }
}

/** Inserts a key into a B+ tree node. Returns the updated node, or two nodes if it had to be split. */
function inserted<Value>(node: Node<Value>, key: string, value: Value): Node<Value>[] {
  if (node.isLeaf) {
    const index = firstNotBelow(node.keys, key)
    const isThere = node.keys[index] === key
    const values = node.values.toSpliced(index, isThere ? 1 : 0, value)
    const keys = isThere ? node.keys : node.keys.toSpliced(index, 0, key)
    return splitLeaf(keys, values)
  }
  const index = childAt(node.keys, key)
  const nodes = inserted(node.children[index]!, key, value)
  if (nodes.length === 1) return [withChild(node, index, nodes[0]!)]
  return splitBranch(node.children.toSpliced(index, 1, ...nodes))
}

function splitLeaf<Value>(keys: readonly string[], values: readonly Value[]): Node<Value>[] {
  if (keys.length <= NODE_ENTRIES_MAX) return [{ isLeaf: true, keys, values }]
  const half = keys.length >>> 1
  return [
    { isLeaf: true, keys: keys.slice(0, half), values: values.slice(0, half) },
    { isLeaf: true, keys: keys.slice(half), values: values.slice(half) },
  ]
}

function splitBranch<Value>(children: readonly Node<Value>[]): Node<Value>[] {
  if (children.length <= NODE_ENTRIES_MAX) return [branchOf(children)]
  const half = children.length >>> 1
  return [branchOf(children.slice(0, half)), branchOf(children.slice(half))]
}

/** Returns a copy of the B+ tree node without the given key, which must be present. */
function removed<Value>(node: Node<Value>, key: string): Node<Value> {
  const index = node.isLeaf ? firstNotBelow(node.keys, key) : childAt(node.keys, key)
  if (node.isLeaf) {
    return {
      isLeaf: true,
      keys: node.keys.toSpliced(index, 1),
      values: node.values.toSpliced(index, 1),
    }
  }
  const child = removed(node.children[index]!, key)
  if (child.keys.length >= NODE_ENTRIES_MIN || node.children.length === 1) {
    return withChild(node, index, child)
  }
  const left = index === 0 ? 0 : index - 1
  const pair = index === 0 ? joined(child, node.children[1]!) : joined(node.children[left]!, child)
  return branchOf(node.children.toSpliced(left, 2, ...pair))
}

/** Merges two adjacent tree nodes into one, or rebalances them into two of about equal size. */
function joined<Value>(left: Node<Value>, right: Node<Value>): Node<Value>[] {
  if (left.isLeaf && right.isLeaf) {
    return splitLeaf([...left.keys, ...right.keys], [...left.values, ...right.values])
  }
  return splitBranch(withSmallJoined([left, right].flatMap(childrenOf)))
}

function* entriesOf<Value>(
  node: Node<Value>,
  from: string,
): Generator<[key: string, value: Value], void, undefined> {
  for (const { keys, values } of leavesOf(node, from))
    for (let index = firstNotBelow(keys, from); index < keys.length; index++)
      yield [keys[index]!, values[index]!]
}

/** Iterates over the leaves in key order, beginning with the one that would contain `from`. */
function* leavesOf<Value>(
  node: Node<Value>,
  from: string,
): Generator<Leaf<Value>, void, undefined> {
  if (node.isLeaf) yield node
  else
    for (let index = childAt(node.keys, from); index < node.children.length; index++)
      yield* leavesOf(node.children[index]!, from)
}
