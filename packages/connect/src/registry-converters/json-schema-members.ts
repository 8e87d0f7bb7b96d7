/**
 * Finds what a JSON schema says about the members of a value. A constraint is certain if every value meets it, and
 * conditional if it is in a branch: of `oneOf`, `anyOf`, `if` or a dependent schema.
 */
import type { StepBudget } from '@samsa/serde'
import {
  ANYTHING,
  type Constraint,
  type ConstraintOf,
  type Constraints,
  createNode,
  listBranches,
  listTypes,
  NOTHING,
  type SchemaNode,
  selectKind,
  VALUE_TYPES,
  type ValueType,
} from '@samsa/serde/json-schema-parser'

/** All that is declared for one value. */
export interface Declaration {
  readonly constraints: Constraints
  /** The subschema that supplies the title, the default and Connect's keywords. */
  readonly node: SchemaNode
}

type Properties = ConstraintOf<'properties'>

/** Lists the types of a value. A schema with `properties` and without a type is taken to describe an object. */
export function inferTypes(constraints: Constraints, budget: StepBudget): readonly ValueType[] {
  budget.spend(1 + constraints.length)
  let types = listTypes(constraints)
  for (const { branches } of selectKind(constraints, 'union')) {
    const allowed = new Set(branches.flatMap(({ all }) => inferTypes(all, budget)))
    const common = types.filter((type) => allowed.has(type))
    // A branch with only `properties` also accepts the other types that are listed beside the union.
    if (types.length === VALUE_TYPES.length || !branches.some(({ all }) => isUntyped(all)))
      types = common
  }
  if (types.length === VALUE_TYPES.length) return constraints.some(hasNames) ? ['object'] : types
  const isNullable = selectKind(constraints, 'type').some((each) => each.isNullable)
  return isNullable && !types.includes('null') ? [...types, 'null'] : types
}

function isUntyped(constraints: Constraints): boolean {
  return !constraints.some(({ kind }) => kind === 'type')
}

export function hasNames(constraint: Constraint): constraint is Properties {
  return (
    constraint.kind === 'properties' && !constraint.unevaluated && constraint.properties.size > 0
  )
}

/** Returns the schema of the members that a list does not describe by name, pattern or position. */
function restOf(list: ConstraintOf<'items' | 'properties'>): SchemaNode {
  return list.unevaluated?.schema ?? list.rest
}

/** Whether a schema is neither like `true` nor like `false`. */
function describesValues({ all }: SchemaNode): boolean {
  return all.length > 0 && listTypes(all).length > 0
}

/** The members of an object or an array. */
export class Members {
  readonly certain: Constraints
  /** The certain constraints, and then the conditional ones. */
  readonly all: Constraints
  readonly #type: 'array' | 'object'
  readonly #branches = new Set<Constraints>()
  readonly #budget: StepBudget

  constructor(certain: Constraints, type: 'array' | 'object', budget: StepBudget) {
    this.certain = certain
    this.#type = type
    this.#budget = budget
    const all = new Set(certain)
    for (const constraint of all) {
      for (const branch of constraint.kind === 'not' ? [] : this.#listBranches(constraint)) {
        this.#branches.add(branch.all)
        for (const each of branch.all) all.add(each)
      }
    }
    this.all = [...all]
  }

  /** Whether every value meets a constraint that passes the test, whichever branches it takes. */
  #alwaysHas(
    test: (constraint: Constraint) => boolean,
    constraints: Constraints = this.certain,
  ): boolean {
    return (
      constraints.some(test) ||
      selectKind(constraints, 'union').some((union) =>
        this.#listBranches(union).every(({ all }) => this.#alwaysHas(test, all)),
      )
    )
  }

  /** Lists the properties that a value can have by name, and says whether the schema describes others too. */
  listProperties(): { readonly names: ReadonlySet<string>; readonly hasRest: boolean } {
    const listNames = (constraints: Constraints): string[] =>
      constraints.filter(hasNames).flatMap(({ properties }) => [...properties.keys()])
    const closed = selectKind(this.certain, 'properties').filter(
      ({ patterns, rest }) => patterns.length === 0 && rest === NOTHING,
    )
    const required = selectKind(this.certain, 'required').flatMap(({ names, declared }) =>
      declared.size > 0 ? names : [],
    )
    const others = [...listNames(this.all), ...required].filter((name) =>
      closed.every(({ properties }) => properties.has(name)),
    )
    const describesRest =
      selectKind(this.all, 'properties').some(
        (list) => list.patterns.length > 0 || describesValues(restOf(list)),
      ) ||
      // The object is free-form in some branches.
      (this.all.some(hasNames) && !this.#alwaysHas(hasNames))
    return {
      names: new Set([...listNames(this.certain), ...others]),
      hasRest: describesRest && closed.length === 0,
    }
  }

  declareProperty(name: string): Declaration {
    const declare = (constraints: Constraints): SchemaNode[] => {
      this.#budget.spend(constraints.length)
      return constraints.filter(hasNames).flatMap(({ properties }) => properties.get(name) ?? [])
    }
    const certain = declare(this.certain)
    const conditional = Array.from(this.#branches, declare).filter((nodes) => nodes.length > 0)
    const indirect = selectKind(this.all, 'properties').flatMap((list) => {
      if (list.unevaluated) return [restOf(list)].filter(() => certain.length === 0)
      const matching = list.patterns.filter(
        ({ pattern }) => pattern.matches(name, this.#budget) !== false,
      )
      return matching.length > 0 || list.properties.has(name)
        ? matching.map(({ schema }) => schema)
        : [list.rest]
    })
    // A value that fails an `if` is valid too, so a property that only the condition declares can be anything.
    const isOnlyTested =
      certain.length === 0 &&
      selectKind(this.all, 'if').some(({ condition }) =>
        declare(condition.all).some(({ all }) => selectKind(all, 'enum').length === 0),
      )
    const others = [...indirect.filter(describesValues), ...(isOnlyTested ? [ANYTHING] : [])]
    return combine(certain, [...conditional, ...others.map((node) => [node])])
  }

  /** Declares any item of an array, or any property that has no declared name. */
  declareRest(): Declaration {
    const lists = selectKind(this.all, this.#type === 'array' ? 'items' : 'properties')
    const listSpecial = (list: (typeof lists)[number]): readonly SchemaNode[] =>
      list.kind === 'items' ? list.prefix : list.patterns.map(({ schema }) => schema)
    const uniform = lists.filter(
      (list) => this.certain.includes(list) && !list.unevaluated && listSpecial(list).length === 0,
    )
    const closing = new Set<Constraint>(lists.filter((list) => restOf(list).all.length > 0))
    const possible = [
      ...lists
        .filter((list) => !uniform.includes(list))
        .flatMap((list) => [
          ...(list.unevaluated ? [] : listSpecial(list)),
          ...(restOf(list) === ANYTHING && !lists.some((each) => each.unevaluated)
            ? []
            : [restOf(list)]),
        ]),
      ...selectKind(this.all, 'contains').map(({ schema }) => schema),
      ...(this.#alwaysHas((constraint) => closing.has(constraint)) ? [] : [ANYTHING]),
    ]
    return combine(
      uniform.map(restOf),
      possible.map((node) => [node]),
    )
  }

  #listBranches(constraint: Constraint): readonly SchemaNode[] {
    return listBranches(constraint).filter(({ all }) => {
      this.#budget.spend(1 + all.length)
      return listTypes(all).includes(this.#type)
    })
  }
}

/** Declares a value that matches all `certain` nodes. If there are none, it matches those of one alternative. */
function combine(
  certain: readonly SchemaNode[],
  alternatives: readonly (readonly SchemaNode[])[],
): Declaration {
  const join = (nodes: readonly SchemaNode[]): Constraint[] => [
    ...new Set(nodes.flatMap(({ all }) => all)),
  ]
  const constraints = join(certain)
  const branches = alternatives.map((nodes) => createNode({}, '', join(nodes)))
  if (branches.length > 0)
    constraints.push({
      kind: 'union',
      keyword: 'anyOf',
      branches: certain.length > 0 ? [ANYTHING, ...branches] : branches,
    })
  return { constraints, node: certain.at(-1) ?? ANYTHING }
}
