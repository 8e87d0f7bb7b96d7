// Builds the package when npm or pnpm installs Samsa from git. This is the root package's `prepare` and `prepack`
// script. Under pnpm it acts only as `prepack`, because pnpm also runs `prepare` after every install in a checkout,
// where no package is needed.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const isPnpm = (process.env.npm_config_user_agent ?? '').startsWith('pnpm/')
if (process.env.npm_lifecycle_event === 'prepare' && isPnpm) process.exit()

const root = fileURLToPath(new URL('../../..', import.meta.url))
if (!existsSync(`${root}node_modules/esbuild`)) {
  console.error(
    'Cannot build Samsa without its dev dependencies, which npm omits in a global install from git. ' +
      'Run "npx -y pnpm@12 pack:samsa" in a clone, and install the tarball that it builds.',
  )
  process.exit(1)
}

console.error('Building Samsa. An install from git takes about 30 seconds on two cores.')
const { build } = await import('esbuild')
// The Node.js version that installs the package may be unable to run TypeScript, so bundle the build script first.
const script = `${root}scripts/package/.build.${process.pid}.mjs`
try {
  await build({
    absWorkingDir: root,
    entryPoints: ['scripts/package/build.ts'],
    outfile: script,
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    target: 'node20',
  })
  const { status } = spawnSync(process.execPath, [script], { cwd: root, stdio: 'inherit' })
  process.exitCode = status ?? 1
} finally {
  rmSync(script, { force: true })
}

// To install from git, npm packs a temporary clone and then deletes it. Remove `scripts` from the clone's
// package.json, or npm would warn users about them.
const clones = join(process.env.npm_config_cache ?? root, '_cacache/tmp/')
if (process.exitCode === 0 && root.startsWith(clones)) {
  const path = `${root}package.json`
  const { scripts: _, devDependencies: __, ...manifest } = JSON.parse(readFileSync(path, 'utf8'))
  writeFileSync(path, `${JSON.stringify(manifest, null, 2)}\n`)
}
