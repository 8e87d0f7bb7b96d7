/**
 * Imports a module that the table of commands, tools or services names. In each bundled script, the build replaces
 * this file with one that can import only that script's modules (scripts/bundle/build-scripts.ts).
 */
export function importModule(name: string): Promise<Readonly<Record<string, unknown>>> {
  return import(name)
}
