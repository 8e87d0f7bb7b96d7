import type { ToolOutcome } from '../support/apache-tools.ts'
import { normalizeLines } from '../support/normalize-lines.ts'
import { differences } from './differences.table.ts'
import type { CommandStep } from './steps.ts'

export interface Comparison {
  readonly hasPassed: boolean
  /** Why the comparison failed, or a note on an intentional difference between the clusters. */
  readonly remarks: readonly string[]
}

/**
 * Sorts the log directories in the output of kafka-log-dirs. The tool prints them in hash order, but the comparison
 * identifies them by position.
 */
function withDirectoriesInOrder(json: string): string {
  const reported = JSON.parse(json) as { brokers: { logDirs: { logDir: string }[] }[] }
  for (const { logDirs } of reported.brokers) {
    logDirs.sort((one, other) => one.logDir.localeCompare(other.logDir))
  }
  return JSON.stringify(reported)
}

/**
 * Masks what varies between runs: stack depth, the quorum leader, ISR order, the progress of future replicas, and
 * the tool's random choices.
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
  return [`exit code ${exitCode}`, ...normalizeLines({ exitCode, output: text })]
}

/** Compares the outcomes of one command on the two clusters. */
export function compareOutcomes(
  commandStep: CommandStep,
  apache: ToolOutcome,
  samsa: ToolOutcome,
): Comparison {
  const [theirs, ours] = [masked(apache), masked(samsa)]
  const failed = (reason: string, omitsCommonLines: boolean = false): Comparison => {
    const shown = (lines: readonly string[], others: readonly string[]): readonly string[] =>
      omitsCommonLines ? lines.filter((line) => !others.includes(line)) : lines
    const remarks = [
      reason,
      ...shown(theirs, ours).map((line) => `Apache: ${line}`),
      ...shown(ours, theirs).map((line) => `Samsa:  ${line}`),
    ]
    return { hasPassed: false, remarks }
  }
  if (
    (apache.exitCode !== 0) !== commandStep.shouldFail ||
    commandStep.until?.test(apache.output) === false
  ) {
    return failed('Apache Kafka did not behave as the scenario expects')
  }
  const difference = differences.find(
    (row) => row.command.test(commandStep.command) && row.apache.test(apache.output),
  )
  if (difference === undefined) {
    const isSame = theirs.join('\n') === ours.join('\n')
    return isSame ? { hasPassed: true, remarks: [] } : failed('the clusters differ', true)
  }
  const exitCode = difference.isRejectedBySamsa === true ? 1 : apache.exitCode
  return samsa.exitCode === exitCode && difference.samsa.test(samsa.output)
    ? { hasPassed: true, remarks: [`intentional difference: ${difference.reason}`] }
    : failed(`the output does not match the expected difference: ${difference.reason}`)
}
