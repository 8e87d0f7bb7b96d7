import { writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { run, type Shell } from './shell.ts'

export type PackageManager = 'npm' | 'pnpm'

export interface Installed {
  readonly shell: Shell
  /** Command line that runs the installed CLI. */
  readonly samsa: readonly string[]
  /** Whether programs in the shell's directory can import the package. */
  readonly isDependency: boolean
}

export interface Source {
  readonly tarball: string
  /** Git URL of the repository for package managers: `git+file:///…`. */
  readonly git: string
}

/** One method of installing the package, starting in an empty directory. */
export interface InstallMethod {
  readonly name: string
  readonly install: Readonly<
    Record<PackageManager, (shell: Shell, source: Source) => Promise<Installed>>
  >
}

const pnpm: readonly string[] = ['npx', '-y', 'pnpm@12']

function dependency(shell: Shell, ...samsa: readonly string[]): Installed {
  return { shell, samsa, isDependency: true }
}

function project({ cwd }: Shell): void {
  writeFileSync(join(cwd, 'package.json'), '{"name": "project", "private": true}')
}

export const installMethods: readonly InstallMethod[] = [
  {
    name: 'tarball',
    install: {
      npm: async (shell, { tarball }) => {
        await run(shell, ['npm', 'install', tarball])
        return dependency(shell, 'npx', 'samsa')
      },
      pnpm: async (shell, { tarball }) => {
        project(shell)
        await run(shell, [...pnpm, 'add', tarball])
        return dependency(shell, ...pnpm, 'samsa')
      },
    },
  },
  {
    name: 'run at once',
    install: {
      npm: (shell, { tarball }) => {
        const samsa = ['npx', '-y', `file:${tarball}`]
        return Promise.resolve({ shell, samsa, isDependency: false })
      },
      pnpm: (shell, { tarball }) => {
        const samsa = [...pnpm, 'dlx', `file:${tarball}`]
        return Promise.resolve({ shell, samsa, isDependency: false })
      },
    },
  },
  {
    name: 'git',
    install: {
      npm: async (shell, { git }) => {
        await run(shell, ['npm', 'install', git])
        return dependency(shell, 'npx', 'samsa')
      },
      pnpm: async (shell, { git }) => {
        project(shell)
        const allowed = `allowBuilds:\n  'samsa@${git}': true\n`
        writeFileSync(join(shell.cwd, 'pnpm-workspace.yaml'), allowed)
        await run(shell, [...pnpm, 'add', git])
        return dependency(shell, ...pnpm, 'samsa')
      },
    },
  },
  {
    name: 'global',
    install: {
      npm: async (shell, { tarball }) => {
        const prefix = join(shell.cwd, 'global')
        await run(shell, ['npm', 'install', '--global', '--prefix', prefix, tarball])
        return command(shell, join(prefix, 'bin'))
      },
      pnpm: async (shell, { tarball }) => {
        const home = join(shell.cwd, 'global')
        const installed = command(shell, join(home, 'bin'))
        installed.shell.env['PNPM_HOME'] = home
        await run(installed.shell, [...pnpm, 'add', '--global', tarball])
        return installed
      },
    },
  },
]

/** Returns the shell and command for running a globally installed `samsa`, with its bin directory added to the PATH. */
function command({ cwd, env }: Shell, folder: string): Installed {
  const PATH = [folder, env['PATH']].join(delimiter)
  return { shell: { cwd, env: { ...env, PATH } }, samsa: ['samsa'], isDependency: false }
}
