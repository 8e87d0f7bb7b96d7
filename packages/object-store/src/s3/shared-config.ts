/** The settings that all of AWS's tools share: the `AWS_*` variables, and the profiles in `~/.aws`. */
import { devNull } from 'node:os'
import { join } from 'node:path'
import { type Environment, readSmallFileSync } from '@samsa/base/node'
import { rejectCredentials, requireUrl } from '../http/credentials.ts'

/** A nested setting has a name such as `s3.endpoint_url`. */
export type Profile = ReadonlyMap<string, string>

export function hostOfS3(region: string): string {
  return `s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`
}

export function findRegion(env: Environment): string | undefined {
  return env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || readProfile(env).get('region')
}

export function findEndpoint(env: Environment): string | undefined {
  const profile = readProfile(env)
  const isIgnored =
    env['AWS_IGNORE_CONFIGURED_ENDPOINT_URLS'] || profile.get('ignore_configured_endpoint_urls')
  if (isIgnored?.toLowerCase() === 'true') return undefined
  for (const name of ['AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL'])
    if (env[name]) return requireUrl(env[name], name)
  const services = readSections(env, 'config', [`services ${profile.get('services')}`])
  const url = services.get('s3.endpoint_url') ?? profile.get('endpoint_url')
  return url && requireUrl(url, "The AWS profile's endpoint_url")
}

export function readCaBundle(env: Environment): string | undefined {
  const path = env['AWS_CA_BUNDLE'] || readProfile(env).get('ca_bundle')
  try {
    return path && Buffer.from(readSmallFileSync(expandHome(path, env))).toString()
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    return rejectCredentials(
      `Cannot read the file that AWS_CA_BUNDLE or the profile's ca_bundle names: ${code ?? message}.`,
    )
  }
}

const homeOf = (env: Environment): string | undefined => env['HOME'] || env['USERPROFILE']
const expandHome = (path: string, env: Environment): string =>
  path.replace(/^~(?=\/)/, homeOf(env) ?? '~')

export function profileNameOf(env: Environment): string {
  return env['AWS_PROFILE'] || 'default'
}

/** A profile that does not exist is empty. */
export function readProfile(env: Environment, name: string = profileNameOf(env)): Profile {
  const titles = [`profile ${name}`, ...(name === 'default' ? [name] : [])]
  return new Map([
    ...readSections(env, 'config', titles),
    ...readSections(env, 'credentials', [name]),
  ])
}

function readSections(
  env: Environment,
  file: 'config' | 'credentials',
  titles: readonly string[],
): Profile {
  const settings = new Map<string, string>()
  let isWanted = false
  let parent: { readonly name: string; readonly indent: string } | undefined
  for (const line of readSharedFile(env, file).split(/\r?\n/)) {
    const title = /^\s*\[([^\]]*)\]/.exec(line)?.[1]
    if (title !== undefined) {
      isWanted = titles.includes(title.trim().replace(/\s+/, ' '))
      parent = undefined
    }
    const [, indent = '', key, rest = ''] = /^(\s*)(\w+)\s*=(.*)/.exec(line) ?? []
    if (!isWanted || key === undefined) continue
    const [name, value] = [key.toLowerCase(), rest.replace(/\s[#;].*/, '').trim()]
    if (parent !== undefined && indent.length <= parent.indent.length) parent = undefined
    if (value === '') parent ??= { name, indent }
    else settings.set(parent === undefined ? name : `${parent.name}.${name}`, value)
  }
  return settings
}

export function sharedPathOf(env: Environment, file: 'config' | 'credentials'): string {
  const home = homeOf(env)
  const named = env[file === 'config' ? 'AWS_CONFIG_FILE' : 'AWS_SHARED_CREDENTIALS_FILE']
  if (named) return expandHome(named, env)
  return home ? join(home, '.aws', file) : devNull
}

/** As in the SDKs, a file that cannot be read counts as empty. */
function readSharedFile(env: Environment, file: 'config' | 'credentials'): string {
  try {
    return Buffer.from(readSmallFileSync(sharedPathOf(env, file))).toString()
  } catch {
    return ''
  }
}
