import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { dump } from '../../compat/support/dump-log.ts'
import { whyKafkaIsMissing } from '../../peers/kafka.ts'
import type { SweepCase } from './sweep.ts'

const LINES_MAX = 4

/**
 * Returns the output of kafka-dump-log for a corrupt file. Empty without Apache Kafka, or for file types that
 * the tool cannot read.
 */
export async function dumpWithKafka({ damage }: SweepCase): Promise<readonly string[]> {
  const name = damage.path.slice(damage.path.lastIndexOf('/') + 1)
  if (whyKafkaIsMissing() !== undefined || !/^\d{20}\.(log|txnindex|snapshot)$/.test(name))
    return []
  const directory = mkdtempSync(join(tmpdir(), 'samsa-damaged-'))
  try {
    const file = join(directory, name)
    writeFileSync(file, damage.bytes)
    const { problems, lines } = await dump([file], '--deep-iteration')
    const shown = problems.length > 0 ? problems : lines.filter((line) => line !== '')
    return shown.slice(0, LINES_MAX).map((line) => line.slice(0, 160))
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}
