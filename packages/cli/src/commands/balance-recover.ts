import { formatCount } from '@samsa/base'
import type { MoveResult } from '@samsa/reassignment'
import { Failures } from '../admin/failures.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions, type ConnectionArgs } from '../connection/broker-options.ts'
import { command, type Command, ExitCode } from '../frame/command.ts'
import { flag } from '../frame/option.ts'
import type { Terminal } from '../frame/terminal.ts'
import type { FoundStore } from '../moves/file-store.ts'
import type { MoveRunner } from '../moves/move-runner.ts'
import { throttleOption } from '../moves/presentation.ts'

const options = {
  force: flag({
    about: 'also take over from a command on another machine that shares the state directory',
  }),
  ...brokerOptions,
}

const NOTES = `A command that moves partitions keeps its plan and the throttles that it replaced in $XDG_STATE_HOME/samsa, by default
~/.local/state/samsa. Run this command as the same user. A command that is still running is left alone.`

export const balanceResumeCommand: Command = command({
  options: { throttle: { ...throttleOption, without: 'that of the killed command' }, ...options },
  notes: NOTES,
  run: ({ terminal, options: given }) =>
    recover(terminal, given, 'Finished', (runner, found) =>
      runner.resume(found, { throttleBytesPerSecond: given.throttle }),
    ),
})

export const balanceCancelCommand: Command = command({
  options,
  notes: `Partitions that have finished moving stay where they are.\n\n${NOTES}`,
  run: ({ terminal, options: given }) =>
    recover(terminal, given, 'Cancelled', (runner, found) => runner.cancel(found)),
})

async function recover(
  terminal: Terminal,
  given: ConnectionArgs & { readonly force: boolean },
  verb: string,
  end: (runner: MoveRunner, found: FoundStore) => Promise<readonly MoveResult[]>,
): Promise<number> {
  const failures = new Failures()
  await withAdmin(terminal, given, async (admin) => {
    const { describeRunning, doneMoves, MoveRunner } = await import('../moves/move-runner.ts')
    const runner = await MoveRunner.open({ admin, terminal, failures })
    const stores = await runner.findOthers()
    if (stores.length === 0) await terminal.print('No command was left unfinished.\n')
    const isFree = ({ owner }: FoundStore): boolean =>
      owner === 'ended' || (owner === 'remote' && given.force)
    for (const found of stores.filter(isFree)) {
      const results = await end(runner, found)
      const moved = `${doneMoves(results).length} of ${formatCount(results.length, 'partition')} moved`
      await terminal.print(
        `${failures.count === 0 ? verb : 'Ended'} "${found.job.command}": ${moved}.\n`,
      )
      failures.throwAny()
    }
    for (const found of stores) if (!isFree(found)) failures.add(describeRunning(found))
  })
  failures.throwAny()
  return ExitCode.done
}
