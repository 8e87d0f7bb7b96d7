import type { LintRule } from './oxlint.ts'

interface Named {
  readonly type: string
  readonly name?: string
  readonly typeAnnotation?: { readonly typeAnnotation: TypeName } | null
}

interface TypeName {
  readonly typeName?: { readonly name?: string }
}

interface Initializer {
  readonly type: string
  readonly callee?: Named
  readonly arguments?: readonly unknown[]
}

interface Declaration {
  readonly type: string
  readonly kind?: string
  readonly declare?: boolean
  readonly declaration?: Declaration | null
  readonly declarations?: readonly { readonly id: Named; readonly init: Initializer | null }[]
}

const containers = new Set(['Map', 'Set', 'WeakMap', 'WeakSet'])

/** Whether the variable is an empty Map or Set that is not declared `Readonly…`, and so is meant to be mutated. */
function isMutableContainer(id: Named, init: Initializer | null): boolean {
  if (init?.type !== 'NewExpression' || init.arguments?.length !== 0) return false
  if (!containers.has(init.callee?.name ?? '')) return false
  const declared = id.typeAnnotation?.typeAnnotation.typeName?.name ?? ''
  return !declared.startsWith('Readonly')
}

/** Forbids mutable module-level state, which would be shared by all nodes that run in one process. */
export const moduleStateRule: LintRule = {
  create(context) {
    return {
      Program(program: { readonly body: readonly Declaration[] }) {
        for (const statement of program.body) {
          const declared = statement.declaration ?? statement
          if (declared.type !== 'VariableDeclaration' || declared.declare === true) continue
          for (const { id, init } of declared.declarations ?? []) {
            if (declared.kind === 'const' && !isMutableContainer(id, init)) continue
            const message =
              `${id.name ?? 'This'} is module-level state, which all nodes in one process would share. Keep ` +
              'it in an object that a node owns.'
            context.report({ node: id, message })
          }
        }
      },
    }
  },
}
