/**
 * Rewrites `unevaluatedProperties` and `unevaluatedItems` as constraints on members. A member is evaluated if a
 * subschema that describes it applies to the value around it: always for `allOf` and `$ref`, and under a condition for
 * the branches of a union, `if` and a dependent schema.
 */
import type { StepBudget } from '../schema-limits.ts'
import {
  ANYTHING,
  type Constraint,
  type Constraints,
  createNode,
  type SchemaNode,
  selectKind,
} from './schema-node.ts'

export interface Unevaluated {
  readonly properties: SchemaNode | undefined
  readonly items: SchemaNode | undefined
}

interface Subschema {
  readonly node: SchemaNode
  /** What the value must meet for the subschema to apply. Empty if it always does. */
  readonly condition: Constraints
}

/** Adds the constraints to the nodes' own. The nodes must be flattened before, and again afterwards. */
export function constrainUnevaluated(
  nodes: ReadonlyMap<SchemaNode, Unevaluated>,
  budget: StepBudget,
): void {
  const added: [SchemaNode, Constraint][] = []
  for (const [node, { properties, items }] of nodes) {
    const subschemas = listSubschemas(node, budget)
    if (properties !== undefined)
      added.push([node, constrainProperties(subschemas, properties, budget)])
    if (items !== undefined) added.push([node, constrainItems(subschemas, items, budget)])
  }
  for (const [node, constraint] of added) node.own.push(constraint)
}

/** Lists the root, and then each subschema that applies to the same value, once for every path to it. */
function listSubschemas(root: SchemaNode, budget: StepBudget): Subschema[] {
  const found: Subschema[] = [{ node: root, condition: [] }]
  for (const { node, condition } of found) {
    const add = (child: SchemaNode, extra: Constraints): void => {
      budget.spend(5 + condition.length + extra.length)
      found.push({ node: child, condition: [...condition, ...extra] })
    }
    budget.spend(node.own.length)
    for (const child of node.included) add(child, [])
    for (const constraint of node.own) {
      if (constraint.kind === 'union') {
        for (const branch of constraint.branches) add(branch, branch.all)
      } else if (constraint.kind === 'dependentSchema') {
        const names = [constraint.name]
        add(constraint.schema, [{ kind: 'required', target: 'object', names, declared: new Map() }])
      } else if (constraint.kind === 'if') {
        add(constraint.condition, constraint.condition.all)
        add(constraint.whenTrue, constraint.condition.all)
        add(constraint.whenFalse, [{ kind: 'not', schema: constraint.condition }])
      }
    }
  }
  return found
}

/** Returns the schema for a member that the given subschemas describe. */
function constrainMember(evaluators: readonly Subschema[], otherwise: SchemaNode): SchemaNode {
  const conditions = evaluators.map(({ condition }) => condition)
  if (conditions.length === 0) return otherwise
  if (conditions.some((condition) => condition.length === 0)) return ANYTHING
  return createNode({}, '', [{ kind: 'unlessEvaluated', conditions, otherwise }])
}

function constrainProperties(
  subschemas: readonly Subschema[],
  otherwise: SchemaNode,
  budget: StepBudget,
): Constraint {
  const lists = subschemas.flatMap((subschema) =>
    selectKind(subschema.node.own, 'properties').map((list) => ({ ...subschema, list })),
  )
  const evaluatesAll = subschemas.filter(
    ({ node: { json } }, index) =>
      json['additionalProperties'] !== undefined ||
      (index > 0 && json['unevaluatedProperties'] !== undefined),
  )
  const constrain = (describes: (list: (typeof lists)[number]['list']) => boolean): SchemaNode => {
    budget.spend(subschemas.length)
    return constrainMember(
      [...evaluatesAll, ...lists.filter(({ list }) => describes(list))],
      otherwise,
    )
  }
  const properties = new Map<string, SchemaNode>()
  for (const name of lists.flatMap(({ list }) => [...list.properties.keys()])) {
    const schema = constrain(
      (list) =>
        list.properties.has(name) ||
        list.patterns.some(({ pattern }) => pattern.matches(name, budget)),
    )
    properties.set(name, schema)
  }
  const patterns = lists
    .flatMap(({ list }) => list.patterns)
    .map(({ pattern }) => {
      const schema = constrain((list) => {
        budget.spend(list.patterns.length)
        return list.patterns.some((other) => !other.pattern.excludes(pattern))
      })
      return { pattern, schema }
    })
  const rest = constrainMember(evaluatesAll, otherwise)
  const unevaluated = { owner: subschemas[0]!.node, schema: otherwise }
  return { kind: 'properties', target: 'object', properties, patterns, rest, unevaluated }
}

function constrainItems(
  subschemas: readonly Subschema[],
  unevaluated: SchemaNode,
  budget: StepBudget,
): Constraint {
  const contained = subschemas.flatMap(({ node }) => selectKind(node.own, 'contains'))
  const branches = [unevaluated, ...contained.map(({ schema }) => schema)]
  const otherwise =
    contained.length === 0
      ? unevaluated
      : createNode({}, '', [{ kind: 'union', keyword: 'anyOf', branches }])
  const lengths = subschemas.map(({ node: { json, own } }, index) => {
    const rest = json[Array.isArray(json['items']) ? 'additionalItems' : 'items']
    if (rest !== undefined || (index > 0 && json['unevaluatedItems'] !== undefined)) return Infinity
    return selectKind(own, 'items')[0]?.prefix.length ?? 0
  })
  const constrain = (index: number): SchemaNode => {
    budget.spend(subschemas.length)
    const evaluators = subschemas.filter((_, position) => lengths[position]! > index)
    return constrainMember(evaluators, otherwise)
  }
  const length = lengths.filter(Number.isFinite).reduce((a, b) => Math.max(a, b), 0)
  const prefix = Array.from({ length }, (_, index) => constrain(index))
  return {
    kind: 'items',
    target: 'array',
    prefix,
    rest: constrain(length),
    unevaluated: { owner: subschemas[0]!.node, schema: unevaluated },
  }
}
