import type { Metafile, Plugin } from 'esbuild'

const commandTables = ['packages/cli/src/command-tree.ts', 'packages/cli/src/operator-processes.ts']
/** Sources that client-only commands never import. Any command that starts a node or reads its files imports `log`. */
const nonClientSources = /^packages\/(log|operator)\/src\//

/** Returns the files of the commands that need more than a client, based on their transitive imports. */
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
 * An esbuild plugin that replaces each of `commands` with a stub. The stub runs the full `program` with the same
 * arguments, and its own import never resolves.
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
