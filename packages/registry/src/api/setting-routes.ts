import { configOf, decideDeleteConfig, decideSetConfig, ownConfigOf } from '../decide/configs.ts'
import type { Decision, View } from '../decide/decision.ts'
import { decideDeleteMode, decideSetMode, modeOf, ownModeOf } from '../decide/modes.ts'
import { RegistryError } from '../registry-error.ts'
import { contextOf, localNameOf, qualify } from '../state/subject-name.ts'
import type { Call } from './call.ts'
import type { Endpoints, Handler } from './endpoint.ts'
import type { RegistryApi } from './registry-api.ts'
import { jsonResponse } from './responses.ts'

/** The routes below `/config` and `/mode`, for a subject, a context or the registry. */
export function settingEndpoints(api: RegistryApi): Endpoints {
  const read =
    (get: (scope: string, inherits: boolean) => unknown): Handler =>
    async (call) => {
      const { scope } = call
      if (localNameOf(scope) !== '') await call.permissions?.require('describe', [scope])
      return api.withFreshState(() => jsonResponse(get(scope, call.flag('defaultToGlobal'))))
    }
  const change =
    (decide: (view: View, call: Call) => Decision): Handler =>
    async (call) => {
      const { permissions, scope } = call
      if (localNameOf(scope) === '') await permissions?.requireAdmin()
      else await permissions?.require('alterConfigs', [scope])
      // An alias redirects the changes of other users, who may have more rights on its target.
      const { alias } = call.body
      if (typeof alias === 'string' && alias !== '')
        await permissions?.require('alterConfigs', [qualify(alias, contextOf(scope))])
      return api.withFreshState(() => api.change(call, (view) => decide(view, call)))
    }
  const global: Endpoints = {
    'GET /config': read((scope, inherits) => (inherits ? configOf : ownConfigOf)(api, scope)),
    'PUT /config': change((view, { scope, body }) => decideSetConfig(view, scope, body)),
    'DELETE /config': change((view, { scope }) => decideDeleteConfig(view, scope)),
    'GET /mode': read((scope, inherits) => {
      const mode = inherits || scope === '' ? modeOf(api, scope) : ownModeOf(api, scope)
      if (mode !== undefined) return { mode }
      const message = `Subject '${scope}' does not have subject-level mode configured`
      throw new RegistryError('modeNotFound', message)
    }),
    'PUT /mode': change((view, call) =>
      decideSetMode(view, call.scope, call.body['mode'], call.flag('force')),
    ),
    'DELETE /mode': change((view, { scope }) => decideDeleteMode(view, scope)),
  }
  const bySubject = Object.entries(global).map(([name, handle]) => [`${name}/{subject}`, handle])
  return { ...global, ...(Object.fromEntries(bySubject) as Endpoints) }
}
