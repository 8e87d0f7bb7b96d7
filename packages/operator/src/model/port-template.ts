const TEMPLATE_LENGTH_MAX = 200

/**
 * Evaluates an `advertisedPortTemplate` for a node: integers and `{nodeId}` with `+`, `-`, `*` and parentheses.
 * Returns NaN for any other text.
 */
export function portOfTemplate(template: string, nodeId: number): number {
  if (template.length > TEMPLATE_LENGTH_MAX) return NaN
  const tokens: string[] = template.replaceAll('{nodeId}', String(nodeId)).match(/\d+|\S/g) ?? []
  const takes = (token: string): boolean => tokens[0] === token && tokens.shift() === token
  const factor = (): number => {
    if (!takes('(')) return Number(tokens.shift())
    const value = sum()
    return takes(')') ? value : NaN
  }
  const product = (): number => {
    let value = factor()
    while (takes('*')) value *= factor()
    return value
  }
  const sum = (): number => {
    let value = product()
    while (tokens[0] === '+' || tokens[0] === '-') {
      value += (tokens.shift() === '+' ? 1 : -1) * product()
    }
    return value
  }
  const value = sum()
  return tokens.length === 0 ? value : NaN
}
