import type { Metafile, Plugin } from 'esbuild'

const commandTables = ['packages/cli/src/command-tree.ts', 'packages/cli/src/operator-processes.ts']
/** Whatever starts a node or reads the files of one reaches the log. */
const beyondClient = /^packages\/(log|operator)\/src\//

/** Files of commands that need more than a client, by what they import. */
export function nodeCommandsIn({ inputs }: Metafile): ReadonlySet<string> {
  const reaches = (from: string): boolean => {
    const seen = new Set([from])
    for (const path of seen) {
      for (const { path: next } of inputs[path]?.imports ?? []) seen.add(next)
    }
    return [...seen].some((path) => beyondClient.test(path))
  }
  const commands = commandTables
    .flatMap((table) => inputs[table]?.imports ?? [])
    .filter(({ kind }) => kind === 'dynamic-import')
  return new Set(commands.map(({ path }) => path).filter(reaches))
}

/**
 * Puts in place of these commands what starts the whole program instead, with the same arguments: it takes
 * over, and the command never comes.
 */
export function handOver(commands: ReadonlySet<string>, program: string): Plugin {
  const namespace = 'whole program'
  return {
    name: 'commands of the whole program',
    setup(build) {
      build.onResolve({ filter: /^\.\/commands\// }, ({ path }) =>
        commands.has(`packages/cli/src/${path.slice(2)}`) ? { path, namespace } : undefined,
      )
      build.onResolve({ filter: /./, namespace }, ({ path }) => ({ path, external: true }))
      build.onLoad({ filter: /./, namespace }, () => ({
        // The import of something that can be waited for, and never comes, never ends.
        contents: `require('./${program}').runCommandLine()
module.exports = Object.create({ then() {} })`,
      }))
    },
  }
}
