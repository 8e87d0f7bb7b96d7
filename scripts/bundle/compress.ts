/**
 * `node scripts/bundle/compress.ts FILE…` replaces each file with `FILE.zst`, or a service's script with `FILE.delta`.
 * The container image stores its scripts and V8 code caches this way, and `packages/cli/bin/run-bundle.mjs` reads them
 * (docs/adr/0014-compiled-code.md).
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { constants, zstdCompressSync } from 'node:zlib'
import { services } from '../../packages/cli/src/services.table.ts'

/** Higher levels take several times as long to build, and save little. */
const params = { [constants.ZSTD_c_compressionLevel]: 15 }
/** The services' scripts share most of their code with the bridge's, which is therefore their dictionary. */
const deltas = Object.keys(services).filter((name) => name !== 'bridge')

const paths = process.argv.slice(2)
for (const path of paths) {
  const bytes = readFileSync(path)
  if (deltas.some((name) => basename(path) === `${name}.cjs`)) {
    const dictionary = readFileSync(join(dirname(path), 'bridge.cjs'))
    writeFileSync(`${path}.delta`, zstdCompressSync(bytes, { params, dictionary }))
  } else writeFileSync(`${path}.zst`, zstdCompressSync(bytes, { params }))
}
for (const path of paths) rmSync(path)
