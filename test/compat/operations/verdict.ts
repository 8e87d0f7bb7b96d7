import type { ToolOutcome } from '../support/apache-tools.ts'
import { linesOf } from '../support/told-lines.ts'
import { differences } from './differences.table.ts'
import type { Asking } from './steps.ts'

export interface Verdict {
  readonly hasPassed: boolean
  /** Why it has failed, or how the clusters differ on purpose. */
  readonly remarks: readonly string[]
}

/** kafka-log-dirs prints directories by the hash of their paths, and `linesOf` names them by their place. */
function withDirectoriesInOrder(json: string): string {
  const told = JSON.parse(json) as { brokers: { logDirs: { logDir: string }[] }[] }
  for (const { logDirs } of told.brokers) {
    logDirs.sort((one, other) => one.logDir.localeCompare(other.logDir))
  }
  return JSON.stringify(told)
}

/**
 * Without how deep a stack is, who leads the quorum, who joined an ISR first, how far a copy is, and what the tool
 * has chosen by chance.
 */
function masked({ exitCode, output }: ToolOutcome): readonly string[] {
  const text = output
    .replace(/^\{"brokers".*/m, withDirectoriesInOrder)
    .replaceAll(/^\s*\.\.\. \d+ more$/gm, '')
    .replaceAll(/Local controller \d/g, 'Local controller N')
    .replaceAll(/(?<=Isr: )[\d,]+/g, (isr) => isr.split(',').toSorted().join(','))
    .replaceAll(/^(\d+\s+\S{22})[\s\d-]+Observer/gm, '$1 Observer')
    .replaceAll(/"size":\d+,"offsetLag":\d+(?=,"isFuture":true)/g, '"size":0,"offsetLag":0')
    .replace(/(?<=Proposed partition[^]*)\{"version".*/, (plan) =>
      plan.replaceAll(/(?<="replicas":\[)[\d,]+/g, (ids) => ids.split(',').toSorted().join(',')),
    )
    .replace(/(?<=max lag is 0) for partition \S+ at offset \d+/, '')
  return [`exit code ${exitCode}`, ...linesOf({ exitCode, output: text })]
}

/** Of one command on the two clusters. */
export function verdictOf(asking: Asking, apache: ToolOutcome, samsa: ToolOutcome): Verdict {
  const [theirs, ours] = [masked(apache), masked(samsa)]
  const failed = (why: string, hides: boolean = false): Verdict => {
    const shown = (lines: readonly string[], others: readonly string[]): readonly string[] =>
      hides ? lines.filter((line) => !others.includes(line)) : lines
    const remarks = [
      why,
      ...shown(theirs, ours).map((line) => `Apache: ${line}`),
      ...shown(ours, theirs).map((line) => `Samsa:  ${line}`),
    ]
    return { hasPassed: false, remarks }
  }
  if ((apache.exitCode !== 0) !== asking.isRefused || asking.until?.test(apache.output) === false) {
    return failed('Apache Kafka has not done what the story expects')
  }
  const difference = differences.find(
    (row) => row.command.test(asking.command) && row.apache.test(apache.output),
  )
  if (difference === undefined) {
    const isSame = theirs.join('\n') === ours.join('\n')
    return isSame ? { hasPassed: true, remarks: [] } : failed('the clusters differ', true)
  }
  const exitCode = difference.isRefusedBySamsa === true ? 1 : apache.exitCode
  return samsa.exitCode === exitCode && difference.samsa.test(samsa.output)
    ? { hasPassed: true, remarks: [`differs on purpose: ${difference.why}`] }
    : failed(`expected to differ otherwise: ${difference.why}`)
}
