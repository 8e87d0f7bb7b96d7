import type { Metafile, Plugin } from 'esbuild'

const commandTables = ['packages/cli/src/command-tree.ts', 'packages/cli/src/operator-processes.ts']
/**
 * Source directories that client-only CLI commands never import. Any command that starts a node or reads its files
 * imports the `log` package.
 */
const nonClientSources = /^packages\/(log|operator)\/src\//

/** Returns the source files of the CLI commands that import broker or operator code, directly or indirectly. */
export function findNodeCommands({ inputs }: Metafile): ReadonlySet<string> {
  const reaches = (from: string): boolean => {
    const seen = new Set([from])
    for (const path of seen) {
      for (const { path: next } of inputs[path]?.imports ?? []) seen.add(next)
    }
    return [...seen].some((path) => nonClientSources.test(path))
  }
  const commands = commandTables
    .flatMap((table) => inputs[table]?.imports ?? [])
    .filter(({ kind }) => kind === 'dynamic-import')
  return new Set(commands.map(({ path }) => path).filter(reaches))
}

/**
 * An esbuild plugin that replaces the modules of the given CLI commands with stubs. A stub runs the full program
 * with the same arguments, and importing the stub never resolves.
 */
export function delegateCommandsPlugin(commands: ReadonlySet<string>, program: string): Plugin {
  const namespace = 'whole program'
  return {
    name: 'commands of the whole program',
    setup(build) {
      build.onResolve({ filter: /^\.\/commands\// }, ({ path }) =>
        commands.has(`packages/cli/src/${path.slice(2)}`) ? { path, namespace } : undefined,
      )
      build.onResolve({ filter: /./, namespace }, ({ path }) => ({ path, external: true }))
      build.onLoad({ filter: /./, namespace }, () => ({
        // The stub exports a thenable that never settles, so the dynamic import of the command never resolves.
        contents: `require('./${program}').runCommandLine()
module.exports = Object.create({ then() {} })`,
      }))
    },
  }
}
