import { homedir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The user's own cache directory. It holds the V8 code cache if the package directory is read-only. */
function userCacheDirectory() {
  const { XDG_CACHE_HOME, LOCALAPPDATA } = process.env
  if (process.platform === 'win32') return LOCALAPPDATA ?? join(homedir(), 'AppData/Local')
  if (process.platform === 'darwin') return join(homedir(), 'Library/Caches')
  return XDG_CACHE_HOME || join(homedir(), '.cache')
}

/**
 * Directories for the V8 code cache, in order of preference: one next to the given program file, then one in the
 * user's cache directory.
 */
export function cacheDirectories(url) {
  const beside = fileURLToPath(new URL('code', url))
  try {
    return [beside, join(userCacheDirectory(), 'samsa/code')]
  } catch {
    // The user that a container runs as may have no home directory.
    return [beside]
  }
}
