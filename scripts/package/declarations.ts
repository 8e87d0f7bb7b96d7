/** Converts ES module type declarations to CommonJS by changing `.js` to `.cjs` in relative imports. */
export function toCommonJsDeclarations(declarations: string): string {
  return declarations.replaceAll(/(from '\.\/[^']+)\.js'/g, "$1.cjs'")
}
