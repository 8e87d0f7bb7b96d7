/** The part of oxlint's plugin interface (ESLint's) that our rules use. */
export interface RuleContext {
  /** Absolute path of the linted file. */
  readonly filename: string
  readonly cwd: string
  report(problem: { readonly node: object; readonly message: string }): void
}

export interface LintRule {
  /** Returns visitors keyed by AST node type. Nodes are ESTree or TS-ESTree objects. */
  create(context: RuleContext): Record<string, (node: never) => void>
}

export interface LintPlugin {
  readonly meta: { readonly name: string }
  readonly rules: Readonly<Record<string, LintRule>>
}
