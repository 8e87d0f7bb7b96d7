import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { dump } from '../../compat/support/dump-log.ts'
import type { SweepCase } from './sweep.ts'

const LINES_MAX = 4

/**
 * Returns the output of kafka-dump-log for a corrupt file. Empty without `SAMSA_PEERS_KIT`, or for file types that
 * the tool cannot read.
 */
export async function dumpWithKafka({ damage }: SweepCase): Promise<readonly string[]> {
  const kit = process.env['SAMSA_PEERS_KIT']
  const name = damage.path.slice(damage.path.lastIndexOf('/') + 1)
  if (kit === undefined || !/^\d{20}\.(log|txnindex|snapshot)$/.test(name)) return []
  const directory = mkdtempSync(join(tmpdir(), 'samsa-damaged-'))
  try {
    const file = join(directory, name)
    writeFileSync(file, damage.bytes)
    const { problems, lines } = await dump(kit, [file], '--deep-iteration')
    const shown = problems.length > 0 ? problems : lines.filter((line) => line !== '')
    return shown.slice(0, LINES_MAX).map((line) => line.slice(0, 160))
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}
