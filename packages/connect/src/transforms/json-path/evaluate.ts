import { DataError, Decimal, getField, isStruct, type Value } from '../../api/index.ts'
import { entriesOf, isList, isMap } from '../../converters/values.ts'
import type { Condition, Operand, Operator, Path, Step } from './parse.ts'

export interface Selection {
  readonly values: readonly Value[]
  /** Whether a field that the path needs does not exist, so that more might have been selected. */
  readonly isIncomplete: boolean
}

interface Scope {
  readonly root: Value
  visitsLeft: number
}

/** The result of a condition. It is undefined if it depends on a field that does not exist. */
type Truth = boolean | undefined

/** Bounds the work for one record, because each `..` and each nested filter multiplies it. */
const VISITS_MAX = 5_000_000

/** Throws `DataError` if the path visits too many values. */
export function selectValues(path: Path, root: Value): Selection {
  return select(path, root, { root, visitsLeft: VISITS_MAX })
}

function countVisits(scope: Scope, count: number): void {
  scope.visitsLeft -= count
  if (scope.visitsLeft < 0)
    throw new DataError(`The JSON path visits more than ${VISITS_MAX} values. Simplify it.`)
}

function select({ isRelative, steps }: Path, current: Value, scope: Scope): Selection {
  let values: readonly Value[] = [isRelative ? current : scope.root]
  let isIncomplete = false
  let isSearching = false
  for (const step of steps) {
    const next: Value[] = []
    for (const value of values) {
      const selected = applyStep(step, value, scope)
      countVisits(scope, 1 + selected.values.length)
      for (const each of selected.values) next.push(each)
      // Most of the values that `..` visits lack the field that it looks for.
      isIncomplete ||= selected.isIncomplete && !isSearching
    }
    isSearching = step.kind === 'descendants'
    values = next
  }
  return { values, isIncomplete }
}

function applyStep(step: Step, value: Value, scope: Scope): Selection {
  const one = (found: Value | undefined): Selection =>
    found === undefined
      ? { values: [], isIncomplete: true }
      : { values: [found], isIncomplete: false }
  switch (step.kind) {
    case 'field':
      if (isMap(value)) return one(value.get(step.name))
      return one(isStruct(value) ? getField(value, step.name) : undefined)
    case 'index':
      return one(isList(value) ? value.at(step.index) : undefined)
    case 'wildcard':
      return { values: listChildren(value), isIncomplete: value === null }
    case 'descendants': {
      const values = [value]
      for (const parent of values) for (const child of listChildren(parent)) values.push(child)
      return { values, isIncomplete: false }
    }
    case 'filter': {
      // A filter tests each item of an array, but an object as a whole.
      const candidates = isList(value) ? value : [value]
      countVisits(scope, candidates.length)
      const truths = candidates.map((each) => test(step.condition, each, scope))
      const values = candidates.filter((_, index) => truths[index])
      return { values, isIncomplete: truths.includes(undefined) }
    }
  }
}

function listChildren(value: Value): readonly Value[] {
  return isList(value) ? value : (entriesOf(value)?.map(([, member]) => member) ?? [])
}

function test(condition: Condition, current: Value, scope: Scope): Truth {
  switch (condition.kind) {
    case 'all':
    case 'any': {
      const decisive = condition.kind === 'any'
      const truths = condition.conditions.map((each) => test(each, current, scope))
      if (truths.includes(decisive)) return decisive
      return truths.includes(undefined) ? undefined : !decisive
    }
    case 'not': {
      const truth = test(condition.condition, current, scope)
      return truth === undefined ? undefined : !truth
    }
    case 'exists':
      return select(condition.path, current, scope).values.length > 0
    case 'matches': {
      const left = resolve(condition.left, current, scope)
      if (left === undefined) return undefined
      const isScalar = typeof left !== 'object' || left instanceof Decimal
      return isScalar && condition.pattern.matches(left.toString())
    }
    case 'compare': {
      const left = resolve(condition.left, current, scope)
      const right = resolve(condition.right, current, scope)
      if (left === undefined || right === undefined) return undefined
      countVisits(scope, (isList(left) ? left.length : 1) * (isList(right) ? right.length : 1))
      return operators[condition.operator](left, right)
    }
  }
}

/** A path that can select several values stands for an array of them. */
function resolve(operand: Operand, current: Value, scope: Scope): Value | undefined {
  if (operand.kind === 'literal') return operand.value
  const { values } = select(operand, current, scope)
  return operand.steps.every(({ kind }) => kind === 'field' || kind === 'index')
    ? values[0]
    : values
}

type Numeric = number | bigint | Decimal

const NUMBER_TEXT = /^-?\d{1,100}(\.\d{1,100})?$/

function isNumeric(value: Value): value is Numeric {
  return typeof value === 'number' || typeof value === 'bigint' || value instanceof Decimal
}

/** Returns a negative number, zero or a positive number, and NaN for values that have no order. */
function compare(left: Value, right: Value): number {
  if (typeof left === 'string' && typeof right === 'string')
    return left < right ? -1 : Number(left > right)
  if (!isNumeric(left) || !isNumeric(right)) return NaN
  const [a, b] = [left, right].map((each) =>
    typeof each === 'number' && !Number.isFinite(each) ? undefined : Decimal.parse(each.toString()),
  )
  if (a === undefined || b === undefined) return Number(left.toString()) - Number(right.toString())
  const scale = Math.max(a.scale, b.scale)
  return Number(a.withScale(scale).unscaled - b.withScale(scale).unscaled)
}

function isIdentical(left: Value, right: Value): boolean {
  if (!isList(left) || !isList(right)) return left === right || compare(left, right) === 0
  return left.length === right.length && left.every((item, at) => isIdentical(item, right[at]!))
}

/** As in JsonPath for Java, a number is equal to a string of the same number. */
function isEqual(left: Value, right: Value): boolean {
  const [number, other] = isNumeric(left) ? [left, right] : [right, left]
  return isNumeric(number) && typeof other === 'string' && NUMBER_TEXT.test(other)
    ? compare(number, Decimal.parse(other)) === 0
    : isIdentical(left, right)
}

const includes = (list: Value, item: Value): boolean =>
  isList(list) && list.some((each) => isEqual(each, item))

const hasLength = (value: Value): value is string | readonly Value[] =>
  typeof value === 'string' || isList(value)

const operators: Readonly<Record<Operator, (left: Value, right: Value) => boolean>> = {
  '===': isIdentical,
  '!==': (left, right) => !isIdentical(left, right),
  '==': isEqual,
  '!=': (left, right) => !isEqual(left, right),
  '<=': (left, right) => compare(left, right) <= 0,
  '>=': (left, right) => compare(left, right) >= 0,
  '<': (left, right) => compare(left, right) < 0,
  '>': (left, right) => compare(left, right) > 0,
  in: (left, right) => includes(right, left),
  nin: (left, right) => !includes(right, left),
  subsetof: (left, right) => isList(left) && left.every((item) => includes(right, item)),
  anyof: (left, right) => isList(left) && left.some((item) => includes(right, item)),
  noneof: (left, right) => isList(left) && !left.some((item) => includes(right, item)),
  contains: (left, right) =>
    typeof left === 'string' && typeof right === 'string'
      ? left.includes(right)
      : includes(left, right),
  size: (left, right) => hasLength(left) && compare(left.length, right) === 0,
  empty: (left, right) => hasLength(left) && (left.length === 0) === right,
}
