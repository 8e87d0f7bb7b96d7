import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildPackage } from './build-package.ts'

/** Builds the package into packages/samsa/dist, for installs from git. Must run in the repository root. */
const directory = 'packages/samsa/dist'

const files = await buildPackage(process.cwd())
rmSync(directory, { recursive: true, force: true })
mkdirSync(directory, { recursive: true })
for (const [path, contents] of files) {
  writeFileSync(join(directory, path), contents, { mode: path === 'samsa.mjs' ? 0o755 : 0o644 })
}
