/** Loads the code that starts a local cluster from a backup, which is in another script. */
import { NodeClock } from '@samsa/base/node'
import type { BackupSource, LocalTarget } from '../backup/start-from-backup.ts'
import { CommandError } from '../frame/command-error.ts'
import { stopSignals } from '../frame/signals.ts'

export async function restoreLocalCluster(
  source: BackupSource,
  target: LocalTarget,
): Promise<string> {
  return (await import('../scripts/tier.ts')).startFromBackup(source, target)
}

/** Restores the backup of `samsa dev --from`, and prints what it does. Rejects at once on Ctrl-C. */
export async function restoreDevBackup(
  source: BackupSource,
  target: Pick<LocalTarget, 'nodes' | 'directory' | 'logger'>,
  connectOverrides: readonly string[],
): Promise<void> {
  const print = (line: string): void => void process.stdout.write(`${line}\n`)
  const interrupted = Promise.withResolvers<never>()
  const interrupt = (): void =>
    interrupted.reject(new CommandError('the restore was interrupted. Run the same command again.'))
  for (const signal of stopSignals()) process.on(signal, interrupt)
  try {
    const restored = restoreLocalCluster(source, {
      ...target,
      connectSettings: Object.fromEntries(
        connectOverrides.map((it) => it.split('=', 2) as [string, string]),
      ),
      clientId: 'samsa',
      clock: new NodeClock({ holdsProcess: false }),
      onRestoring: (backupId) => print(`Restoring backup ${backupId}…`),
    })
    print(await Promise.race([restored, interrupted.promise]))
  } catch (cause) {
    // The other script has its own error classes, so its errors are recognized by their code.
    const { code, message } = cause as { code?: string; message: string }
    throw code === undefined ? cause : new CommandError(`--from: ${message}`, { cause })
  } finally {
    for (const signal of stopSignals()) process.off(signal, interrupt)
  }
}
