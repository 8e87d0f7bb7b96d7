/**
 * The cache of installed peers, which all clones of a user share.
 *
 * Each attempt installs into a new directory, `NAME+RANDOM`, and then creates the symbolic link `NAME` to it. Creating
 * a link is atomic and fails if the link exists, so an interrupted attempt is never used, the first of several
 * concurrent attempts wins, and there is no lock to go stale. Renaming the directory would not work, because conda and
 * Python write its path into their files.
 */
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readdir, readlink, rm, symlink } from 'node:fs/promises'
import { homedir } from 'node:os'
import { basename, join, resolve } from 'node:path'

const PROGRESS_INTERVAL_MS = 15_000

export class PeerCache {
  readonly #directory: string
  readonly #report: (line: string) => void

  constructor(directory: string, report: (line: string) => void) {
    this.#directory = directory
    this.#report = report
  }

  has(name: string): boolean {
    return existsSync(join(this.#directory, name))
  }

  /** Returns the directory of the installation `name`. If there is none, `fill` installs into an empty directory. */
  async install(name: string, fill: (directory: string) => Promise<void>): Promise<string> {
    const link = join(this.#directory, name)
    const target = await readlink(link).catch(() => undefined)
    if (this.has(name)) return link
    // The link dangles if a user deleted only the directory behind it.
    if (target !== undefined) await rm(link, { force: true })
    await mkdir(this.#directory, { recursive: true })
    const attempt = await mkdtemp(`${link}+`)
    try {
      await this.#withProgress(name, () => fill(attempt))
      await symlink(basename(attempt), link)
    } catch (error) {
      await rm(attempt, { recursive: true, force: true })
      if (this.has(name)) return link
      throw new Error(`cannot install ${name}: ${(error as Error).message}`, { cause: error })
    }
    await this.#removeOtherAttempts(name, basename(attempt))
    return link
  }

  async #withProgress(name: string, work: () => Promise<void>): Promise<void> {
    const startMs = performance.now()
    const elapsed = (): string => `${Math.round((performance.now() - startMs) / 1000)} s`
    this.#report(`installing ${name} into ${this.#directory}`)
    const timer = setInterval(
      () => this.#report(`still installing ${name} (${elapsed()})`),
      PROGRESS_INTERVAL_MS,
    )
    await work().finally(() => clearInterval(timer))
    this.#report(`installed ${name} in ${elapsed()}`)
  }

  async #removeOtherAttempts(name: string, winner: string): Promise<void> {
    for (const entry of await readdir(this.#directory)) {
      if (!entry.startsWith(`${name}+`) || entry === winner) continue
      // The removal can fail while a concurrent attempt still writes. That attempt then removes its own directory.
      await rm(join(this.#directory, entry), { recursive: true }).catch(() => {})
    }
  }
}

const userCache = process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache')

export const cache: PeerCache = new PeerCache(
  resolve(process.env['SAMSA_PEERS_CACHE'] || join(userCache, 'samsa-test-peers')),
  (line) => void process.stderr.write(`${line}\n`),
)
