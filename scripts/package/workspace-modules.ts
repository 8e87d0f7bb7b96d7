import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Plugin } from 'esbuild'

/**
 * An esbuild plugin that resolves `@samsa/*` imports by directory, because npm does not link workspace packages
 * when it installs the repository from git.
 */
export function workspaceModulesPlugin(root: string): Plugin {
  return {
    name: 'workspace modules',
    setup(build) {
      // esbuild reads no tsconfig.json for a path from a plugin. A file that is also imported by its relative path would
      // get the settings of whichever import is resolved first, and builds would differ. The banner sets strict mode.
      build.initialOptions.tsconfigRaw = { compilerOptions: { verbatimModuleSyntax: true } }
      build.onResolve({ filter: /^@samsa\// }, ({ path }) => {
        const [, name = '', ...subpath] = path.split('/')
        const directory = join(root, 'packages', name)
        const manifest = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as {
          readonly exports: Readonly<Record<string, string>>
        }
        const entry = manifest.exports[['.', ...subpath].join('/')]
        if (entry === undefined) return { errors: [{ text: `${path} is not exported` }] }
        return { path: join(directory, entry) }
      })
    },
  }
}
