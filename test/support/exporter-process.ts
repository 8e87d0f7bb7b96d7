import { freePortPair } from './free-ports.ts'
import { ServiceProcess } from './service-process.ts'

/** Runs `samsa exporter` on a free loopback port. `entry` is the script of the `samsa` command. */
export async function spawnExporter(
  flags: readonly string[],
  entry?: string,
): Promise<ServiceProcess> {
  const args = ['exporter', `--web.listen-address=127.0.0.1:${await freePortPair()}`, ...flags]
  return ServiceProcess.start(args, { entry, disposeSignal: 'SIGTERM' })
}
