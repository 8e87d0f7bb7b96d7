import { eventually } from '../../support/eventually.ts'
import { whenInformed } from '../migration/cluster-admin.ts'
import type { ToolOutcome } from '../support/apache-tools.ts'
import { moves } from './moves.ts'
import { releases } from './releases.ts'
import type { Stage } from './stage.ts'
import type { Asking, Step } from './steps.ts'
import { voters } from './voters.ts'

const story: readonly Step[] = [...releases, ...moves, ...voters]

export const askings: readonly Asking[] = story.filter((step) => typeof step !== 'function')

/** Yields the outcome of each of `commandSteps`. Throws if the setup for the next command fails. */
export async function* play(stage: Stage): AsyncGenerator<ToolOutcome> {
  for (const step of story) {
    if (typeof step === 'function') await step(stage)
    else yield await ask(stage, step)
  }
}

async function ask(stage: Stage, { command, until }: Asking): Promise<ToolOutcome> {
  await whenInformed(stage.cluster)
  let outcome = await stage.run(command)
  if (until === undefined || until.test(outcome.output)) return outcome
  const look = async (): Promise<true | undefined> => {
    outcome = await stage.run(command)
    return until.test(outcome.output) || undefined
  }
  // Ignore the timeout: the unexpected output fails the step and is more informative.
  await eventually(command, look).catch(() => undefined)
  return outcome
}
