import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { buildPackage } from './build-package.ts'

/** Builds the package into packages/samsa/dist, for installs from git. Must run in the repository root. */
const directory = 'packages/samsa/dist'

const files = await buildPackage(process.cwd())
rmSync(directory, { recursive: true, force: true })
for (const [path, contents] of files) {
  mkdirSync(dirname(join(directory, path)), { recursive: true })
  writeFileSync(join(directory, path), contents, { mode: path === 'samsa.mjs' ? 0o755 : 0o644 })
}
