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
