import { existsSync, mkdtempSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { run, type Shell, shellIn } from '../install/shell.ts'
import { installPeer } from '../peers/releases.ts'

const NODE_PROGRAMS: readonly string[] = ['node', 'nodejs', 'npm', 'npx', 'pnpm', 'corepack']
const PRINT_PACKAGES = 'import sysconfig; print(sysconfig.get_path("purelib"))'

/**
 * Creates a virtual environment in `directory`, and returns a shell in which it is active and Node.js is not installed.
 * It imports pip, pytest and the Kafka clients from the `pytest` peer, which saves installing them in every run.
 */
export async function createEnvironment(directory: string): Promise<Shell> {
  const outer = shellIn(directory)
  const peer = join(await installPeer('pytest'), 'bin/python')
  const home = join(directory, 'venv')
  await run(outer, [peer, '-m', 'venv', '--without-pip', home])
  const findPackages = async (python: string): Promise<string> =>
    (await run(outer, [python, '-c', PRINT_PACKAGES])).stdout.trim()
  const packages = await findPackages(join(home, 'bin/python'))
  writeFileSync(join(packages, 'peer.pth'), await findPackages(peer))

  const folders = outer.env['PATH']!.split(delimiter).map((folder) => hideNode(folder, directory))
  const PATH = [join(home, 'bin'), ...folders].join(delimiter)
  return { cwd: directory, env: { ...outer.env, NODE_PATH: undefined, PATH } }
}

/** Returns a folder with the same programs except Node.js, which may be in /usr/bin beside git and tar. */
function hideNode(folder: string, directory: string): string {
  if (!NODE_PROGRAMS.some((name) => existsSync(join(folder, name)))) return folder
  const links = mkdtempSync(join(directory, 'path-'))
  for (const name of readdirSync(folder))
    if (!NODE_PROGRAMS.includes(name)) symlinkSync(join(folder, name), join(links, name))
  return links
}
