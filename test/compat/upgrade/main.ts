/**
 * `pnpm compat:upgrade [REVISION…]`: builds Samsa as it was at these commits, and upgrades its nodes to the working
 * tree under load. Ends with `N passed, N failed`; exits 1 when a scene has failed, and leaves its data.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { refreshBundle } from '../support/bundled-node.ts'
import { buildRelease } from './earlier-release.ts'
import { MixedReleases } from './mixed-releases.ts'
import { growAlone, rollThree } from './scenes.ts'

/** The first commit whose directories every later one opens, and an early one that serves clusters. */
const REVISIONS = ['f1d8d11f', '3679a6c2']

function say(line: string): void {
  process.stdout.write(`${line}\n`)
}

const asked = process.argv.slice(2).filter((word) => word !== '--')
const folder = await mkdtemp(join(tmpdir(), 'samsa-upgrade-'))
let passed = 0
try {
  await refreshBundle()
  for (const [index, revision] of (asked.length === 0 ? REVISIONS : asked).entries()) {
    say(`building ${revision}`)
    const earlier = await buildRelease(revision, join(folder, `release-${index}`))
    await using nodes = await MixedReleases.in(join(folder, `nodes-${index}`))
    const scene = earlier.servesClusters ? rollThree : growAlone
    await scene(nodes, earlier, (line) => say(`  ${line}`))
    passed++
  }
} catch (error) {
  say(
    `${String(error)}\nHistories, logs and data are left in ${folder}\n\n${passed} passed, 1 failed`,
  )
  // Clients of a scene that has failed go on trying.
  process.exit(1)
}
await rm(folder, { recursive: true })
say(`\n${passed} passed, 0 failed`)
